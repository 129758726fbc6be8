"""The command line of `./dev docs`."""

import argparse
import sys
from pathlib import Path

from . import reference, website
from .meanings import StaleError

ROOT = Path(__file__).resolve().parents[2]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev docs", description="Build the manual's site.")
    parser.add_argument(
        "--write", action="store_true", help=f"first generate {reference.FOLDER} from the program"
    )
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/cli/faultline")
    options = parser.parse_args()
    try:
        if options.write:
            reference.write(ROOT, reference.generate(ROOT, options.program))
        index = website.build(ROOT, ROOT / "build/site")
    except StaleError as error:
        print(error, file=sys.stderr)
        return 1
    print(
        f"{index}\nIts search needs a server: python3 -m http.server -b 127.0.0.1 -d {index.parent}"
    )
    return 0


sys.exit(main())
