# The settings of Zensical. tools/docs/site.sh copies them into target/manual.
site_name: Ponos
site_description: Task queues, durable functions, streams and replicated maps for Rust, Python, Node, Go and Kotlin
docs_dir: source
site_dir: site
extra_css: [site.css]
# Pages are plain files, so the site also works from a folder, apart from its search.
use_directory_urls: false

theme:
  font: false # the pages load nothing from other servers
  icon:
    logo: material/hexagon-multiple
  features:
    - content.code.copy
    - content.tabs.link
    - navigation.footer
    - navigation.sections
    - navigation.tabs
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: material/weather-night, name: Switch to dark mode }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: material/weather-sunny, name: Switch to light mode }

plugins:
  - search:
      # Not at underscores, so that the name of an option is one word.
      separator: '[\s\-,:!=\[\]()"`/]+|\.(?!\d)'

markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tasklist: { custom_checkbox: true }
  - pymdownx.tabbed: { alternate_style: true }
  - toc:
      permalink: true
      # The anchors are those of GitHub, so one link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }

nav:
  - Home: index.md
  - Installing: install.md
  - Tutorial: tutorial.md
  - Glossary: glossary.md
  - Guides:
      - Worker pools:
          - pool.md
          - transactions.md
          - schedules.md
          - tenants.md
          - durable.md
          - workflows.md
          - metered.md
          - residents.md
          - python-workers.md
      - Data:
          - maps.md
          - streams.md
          - lifetimes.md
          - values.md
          - steps.md
          - locks.md
      - Production:
          - testing.md
          - deploys.md
          - production.md
          - engines.md
          - connecting.md
          - sqlite.md
          - postgres.md
          - redis.md
          - scaling.md
          - operating.md
          - monitoring.md
          - tracing.md
          - error-tracking.md
          - troubleshooting.md
          - upgrading.md
      - Where it runs:
          - frameworks.md
          - django.md
          - kubernetes-workers.md
      - Without a server:
          - ring.md
          - ring-operations.md
          - ring-disks.md
          - kubernetes.md
          - limiter.md
          - limiter-recipes.md
          - pubsub.md
          - sidecar.md
          - ring-applications.md
          - ring-storage.md
  - Reference:
      - reference/index.md
      - Tables:
          - reference/options.md
          - reference/urls.md
          - reference/sql.md
          - reference/command.md
          - reference/errors.md
          - reference/limits.md
          - reference/metrics.md
          - reference/tracing.md
          - reference/celery.md
          - api.md
      - Exact rules:
          - guarantees.md
          - reference/pool.md
          - reference/streams.md
          - reference/lifetimes.md
          - reference/values.md
          - reference/parts.md
          - reference/testing.md
          - reference/export.md
          - reference/postgres.md
          - reference/redis.md
          - reference/lost-keys.md
          - reference/ring.md
          - reference/sidecar.md
      - Languages:
          - languages.md
          - platforms.md
          - languages/python.md
          - languages/node.md
          - languages/go.md
          - languages/kotlin.md
          - languages/rust.md
      - Upgrading to a release:
          - upgrading/0.5.0.md
          - upgrading/0.4.0.md
          - upgrading/0.3.0.md
          - upgrading/0.2.0.md
          - upgrading/0.1.0.md
  - Choosing:
      - comparison.md
      - benchmarks.md
      - coming-from.md
      - celery.md
      - celery-gradual.md
      - changelog.md
      - security.md
  - Internals:
      - internals/architecture.md
      - internals/contributing.md
      - internals/maps.md
      - internals/streams.md
      - internals/expiry.md
      - internals/pool.md
      - internals/parts.md
      - internals/handlers.md
      - internals/ring.md
      - internals/store.md
      - internals/sqlite.md
      - internals/postgres.md
      - internals/redis.md
      - internals/time.md
      - internals/formats.md
      - internals/invariants.md
      - internals/bindings.md
      - internals/kotlin.md
      - internals/packaging.md
