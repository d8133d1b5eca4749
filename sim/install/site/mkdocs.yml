# The settings of the manual's site. build.py adds the directories and the navigation.
site_name: rejoin manual
theme:
  name: material
  font: false # the system's fonts, so that nothing is downloaded
  icon:
    logo: material/book-open-variant
  features:
    - content.code.copy
    - navigation.footer
    - navigation.prune
    - search.highlight
  palette:
    - media: "(prefers-color-scheme)" # follows the system; manual.js always selects this entry
      primary: blue grey
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
plugins:
  - search:
      # Also split at dots, so that `settle-quiet` finds `limits.settle-quiet`.
      separator: '[\s\-,:()\[\]/=]+|\.(?!\d)'
  - offline
extra:
  polyfills:
    - assets/iframe-worker.js # or the offline plugin loads it from a CDN
extra_css:
  - assets/manual.css
markdown_extensions:
  - toc:
      permalink: true
  - pymdownx.highlight
  - pymdownx.magiclink
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
not_in_nav: |
  /overview.md
  /scenarios/
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
strict: true
