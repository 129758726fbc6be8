"""Generates the manual's reference, and builds its site. `./dev docs` runs this package."""
