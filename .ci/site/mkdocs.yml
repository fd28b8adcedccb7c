# Built by '.ci/outside site', which first collects the pages and the Javadoc in docs_dir.
site_name: Consort
docs_dir: ../../target/site-source
site_dir: ../../target/site
use_directory_urls: false
hooks: [hooks.py]
strict: true
exclude_docs: "!templates/"
not_in_nav: "*"
validation:
  links: {not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn}
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # Generates the same anchors for headings as GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
