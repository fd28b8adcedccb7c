"""MkDocs hooks that build a site from documents that are written for GitHub."""
import re
from pathlib import Path

from mkdocs.structure.files import File

LINK = re.compile(r"\[([^]]+)]\(([^)#]+\.md)\)")


def on_config(config):
    """Builds the site's navigation from docs/README.md."""
    nav = [{"Home": ["README.md", {"All documents": "docs/README.md"}, "CHANGELOG.md", "CONTRIBUTING.md"]}]
    for section in (Path(config.docs_dir) / "docs/README.md").read_text().split("\n## ")[1:]:
        topics = [{topic: [{title[0].upper() + title[1:]: f"docs/{page}"} for title, page in LINK.findall(links)]}
                  for topic, links in re.findall(r"^- \*\*(.*?):\*\*(.*)", section, re.MULTILINE)]
        nav.append({re.match(r"\w+", section)[0]: topics})
    config.nav = nav + [{"Javadoc": [{"API": "javadoc/api/index.html"}, {"Objects": "javadoc/objects/index.html"}, {"SPI": "javadoc/spi/index.html"}]}]


def on_files(files, config):
    """Generates a file listing for each template folder. The documents link to these folders, which GitHub lists by
    itself.
    """
    root = Path(config.docs_dir)
    templates = root / "docs/templates"
    for folder in [templates, *filter(Path.is_dir, templates.iterdir())]:
        entries = folder.iterdir() if folder == templates else filter(Path.is_file, folder.rglob("*"))
        names = sorted(str(entry.relative_to(folder)) for entry in entries if not entry.name.startswith("."))
        listing = f"# {folder.relative_to(root)}\n\n" + "".join(f"- [`{name}`]({name})\n" for name in names)
        files.append(File.generated(config, f"{folder.relative_to(root)}/files.md", content=listing))


def on_page_markdown(markdown, page, config, files):
    folder = (Path(config.docs_dir) / page.file.src_uri).parent
    return re.sub(r"(?<=]\()[\w./-]+(?=\))", lambda link: link[0] + "/files.md" * (folder / link[0]).is_dir(), markdown)
