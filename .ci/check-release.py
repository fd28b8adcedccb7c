"""Checks a Maven repository in a folder against the requirements of Maven Central. The signing key must be in GnuPG's key ring."""
import hashlib
import json
import subprocess
import sys
import zipfile
from pathlib import Path
from xml.etree import ElementTree

REQUIRED = ["name", "description", "url", "licenses/license/url", "developers/developer/name", "scm/connection", "scm/url"]
problems = []


def check(holds, problem):
    if not holds:
        problems.append(problem)


def text(element, path):
    return element.findtext("/".join("{*}" + step for step in path.split("/")))


def has_entry(jar, suffix):
    return jar.exists() and any(name.endswith(suffix) for name in zipfile.ZipFile(jar).namelist())


def check_file(file):
    verified = subprocess.run(["gpg", "--batch", "--verify", f"{file}.asc", file], capture_output=True)
    check(verified.returncode == 0, f"{file.name} has no valid signature")
    for algorithm in "md5", "sha1":
        stored = Path(f"{file}.{algorithm}")
        digest = hashlib.new(algorithm, file.read_bytes()).hexdigest()
        check(stored.exists() and stored.read_text().strip() == digest, f"{file.name} has no valid {algorithm} checksum")


def check_module(name, file):
    pom, base = poms[name], str(file)[:-len(".pom")]
    parent = poms.get(text(pom, "parent/artifactId"), pom)
    for path in REQUIRED:
        check(text(pom, path) or path not in ("name", "description") and text(parent, path), f"{name} has no {path}")
    check("SNAPSHOT" not in file.read_text(), f"{name} refers to a snapshot")
    for dependency in pom.findall("{*}dependencies/{*}dependency"):
        if text(dependency, "groupId") == "org.consort" and text(dependency, "scope") != "test":
            check(text(dependency, "artifactId") in poms, f"{name} needs {text(dependency, 'artifactId')}, which is not published")
    sbom = Path(base + "-cyclonedx.json")
    check(sbom.exists() and json.loads(sbom.read_text())["metadata"]["component"]["name"] == name, f"{name} has no SBOM")
    if text(pom, "packaging") != "pom":
        for classifier, suffix in ("", ".class"), ("-sources", ".java"), ("-javadoc", "index.html"):
            check(has_entry(Path(base + classifier + ".jar"), suffix), f"{name}{classifier}.jar is missing or empty")
    if name == "consort-api":
        for classifier, page, other in ("-javadoc", "Group", "Protocol"), ("-spi-javadoc", "Protocol", "Group"):
            jar = Path(base + classifier + ".jar")
            check(has_entry(jar, f"/{page}.html") and not has_entry(jar, f"/{other}.html"), f"{jar.name} has the wrong packages")


files = [file for file in Path(sys.argv[1]).rglob("*") if file.is_file() and file.suffix not in (".asc", ".md5", ".sha1")]
pom_files = {file.parent.parent.name: file for file in files if file.suffix == ".pom"}
poms = {name: ElementTree.parse(file).getroot() for name, file in pom_files.items()}
for each in files:
    check_file(each)
for each in pom_files.items():
    check_module(*each)

bom = poms["consort-bom"]
managed = {text(each, "artifactId") for each in bom.findall("{*}dependencyManagement/{*}dependencies/{*}dependency")}
expected = set(poms) - {"consort", "consort-bom", "consort-distribution", "consort-osgi"}
check(managed == expected, f"the BOM and the published modules differ in {sorted(managed ^ expected)}")
check(text(bom, "parent/artifactId") is None, "the BOM has a parent, whose versions its users would import")

if problems:
    sys.exit("\n".join("release: " + problem for problem in problems))
print(f"release: {len(poms)} modules with {len(files)} signed files are complete")
