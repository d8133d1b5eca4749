# Publishes the playground as the project's page, and the manual below it in manual/. The playground
# stays at the root, because shared links point there. To enable this, set the source of Pages to
# "GitHub Actions" in the settings of the repository.
name: playground

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v6
      - run: ./dev playground && install -D -m 644 build/wasm32/playground.html build/site/index.html
      - run: ./dev manual && cp -r build/manual build/site/manual
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
