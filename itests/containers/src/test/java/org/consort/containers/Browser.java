package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.openqa.selenium.By;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;

/** Drives a real headless browser the way a user would. */
final class Browser implements AutoCloseable {

    private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome", "chrome");

    /** Options that run Chromium headless and keep it from requesting anything but the page. */
    private static final List<String> QUIET = List.of(
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--window-size=1280,900");

    private final ChromeDriver driver;

    /** Starts a browser, or fails the test if Chromium or its driver is not installed. */
    Browser() {
        Optional<Path> browser = NAMES.stream().flatMap(Browser::onPath).findFirst();
        Optional<Path> chromedriver = onPath("chromedriver").findFirst();
        if (browser.isEmpty() || chromedriver.isEmpty()) {
            throw new AssertionError("the console's test needs Chromium and its driver on the PATH; "
                    + "'apt-get install chromium chromium-driver' brings both");
        }
        // Selenium warns that it has no DevTools commands for this browser version. The tests do not need them.
        SELENIUM.setLevel(Level.SEVERE);
        ChromeOptions options =
                new ChromeOptions().setBinary(browser.orElseThrow().toFile());
        options.addArguments(QUIET);
        if (System.getProperty("user.name").equals("root")) {
            // Chromium's sandbox does not start for root.
            options.addArguments("--no-sandbox");
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(chromedriver.orElseThrow().toFile())
                        .usingAnyFreePort()
                        .build(),
                options);
    }

    /** Navigates to a page. */
    void open(String address) {
        driver.get(address);
    }

    /** Opens a page in a new window. Unlike tabs, all windows stay visible. */
    void openWindow(String address) {
        driver.switchTo().newWindow(WindowType.WINDOW).get(address);
    }

    /** Returns the ID of the current window. */
    String window() {
        return driver.getWindowHandle();
    }

    void switchTo(String window) {
        driver.switchTo().window(window);
    }

    /** Forgets the errors that the browser has logged. */
    void clearLog() {
        driver.manage().logs().get(LogType.BROWSER);
    }

    /** Closes all windows but the current one. */
    void closeOtherWindows() {
        String current = driver.getWindowHandle();
        for (String window : driver.getWindowHandles()) {
            if (!window.equals(current)) {
                driver.switchTo().window(window).close();
            }
        }
        driver.switchTo().window(current);
    }

    private static Stream<Path> onPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable);
    }

    /** Waits until the first element that matches the selector contains the text. */
    void await(String selector, String text) throws Exception {
        Await.until(selector + " contains '" + text + "'", () -> text(selector).contains(text), () -> text("body"));
    }

    /** Waits until the first element that matches the selector does not contain the text, or no element matches. */
    void awaitNo(String selector, String text) throws Exception {
        Await.until(selector + " has no '" + text + "'", () -> !text(selector).contains(text), () -> text("body"));
    }

    /** Returns the visible text of the first element that matches the selector, or an empty string if there is none. */
    String text(String selector) {
        try {
            return driver.findElement(By.cssSelector(selector)).getText();
        } catch (NoSuchElementException | StaleElementReferenceException e) {
            // The element may be missing or stale, because the page is redrawn each second.
            return "";
        } catch (WebDriverException e) {
            // This is how the driver reports a stale element while the page reloads itself.
            if (String.valueOf(e.getMessage()).contains("does not belong to the document")) {
                return "";
            }
            throw e;
        }
    }

    /** Waits for a matching element whose text starts with {@code text}, and clicks it. */
    void click(String selector, String text) throws Exception {
        Await.until(selector + " '" + text + "'", () -> find(selector, text).isPresent(), () -> text("body"));
        find(selector, text).orElseThrow().click();
    }

    /** Waits for an option whose text starts with {@code text}, and selects it. */
    void choose(String selector, String text) throws Exception {
        click(selector + " option", text);
    }

    private Optional<WebElement> find(String selector, String text) {
        return driver.findElements(By.cssSelector(selector)).stream()
                .filter(element -> hasText(element, text))
                .findFirst();
    }

    private static boolean hasText(WebElement element, String text) {
        try {
            return element.getText().startsWith(text);
        } catch (StaleElementReferenceException e) {
            // The page has been redrawn since the element was found.
            return false;
        }
    }

    /** Presses the keys and returns the element that has the focus afterwards. */
    WebElement press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
        return driver.switchTo().activeElement();
    }

    /** Runs a script in the page and returns its result. */
    Object ask(String script) {
        return driver.executeScript(script);
    }

    /** Emulates a mobile screen of the given width and returns the resulting width of the page's content. */
    long widthAt(int width) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 740, "deviceScaleFactor", 1, "mobile", true));
        return (Long) driver.executeScript("return document.documentElement.scrollWidth");
    }

    /** Saves a picture of the window, if the property {@code consort.screenshots} names a folder. */
    void screenshot(String name) throws IOException {
        String folder = System.getProperty("consort.screenshots");
        if (folder != null) {
            Files.write(
                    Files.createDirectories(Path.of(folder)).resolve(name + ".png"),
                    driver.getScreenshotAs(OutputType.BYTES));
        }
    }

    /** Checks that the page sent requests only to its own node, and that the browser logged no errors. */
    void assertClean() {
        assertEquals(
                List.of(),
                driver.executeScript("return performance.getEntriesByType('resource').map(each => each.name)"
                        + ".filter(name => !name.startsWith(location.origin + '/'))"));
        // A response that is not an HTML page declares no icon, so the browser requests /favicon.ico on its own.
        assertEquals(
                List.of(),
                driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                        .filter(entry -> !entry.getMessage().contains("/favicon.ico"))
                        .toList());
    }

    @Override
    public void close() {
        driver.quit();
    }
}
