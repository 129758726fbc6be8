# A workflow for a project with a Kafka application, app.py (docs/guides/testing/ci.md). The project has a
# copy of packaging/action in .github/actions/faultline, and Faultline's tarball in tools/.
name: Faults
on: [push, pull_request]
permissions:
  contents: read
jobs:
  faultline:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: pip install confluent-kafka
      - id: unpack
        run: tar -xf tools/faultline-*-linux-"$(uname -m)".tar.gz -C tools --strip-components=1
      - uses: ./.github/actions/faultline
        with:
          program: tools/bin/faultline
          arguments: >-
            app --reads orders --writes invoices --faults kill
            -- python3 app.py
