"""What an application inherits from its test: the variables, the imports and the directory.

The application is a process of its own. Without these it could silently run other code than the
test imports, such as an old copy in site-packages.
"""

import itertools
import os
import shutil
import sys


def search_path():
    """Returns: a PATH whose `python3` has the test's packages, also without an active venv."""
    folders, own = os.get_exec_path(), os.path.dirname(sys.executable)
    # The order stays if it can, because /usr/bin in front would hide the user's `java` or `node`.
    if shutil.which("python3") != os.path.join(own, "python3"):
        folders.insert(0, own)
    return os.pathsep.join(folders)


def is_before_standard_library(folder):
    archive = f"python{sys.version_info.major}{sys.version_info.minor}.zip"
    return os.path.basename(folder) != archive and folder != os.path.dirname(os.__file__)


def import_path():
    """Returns: a PYTHONPATH with the folders that pytest or the test has put in front of sys.path.

    A folder that the test has only added to the variable is meant for the application, so it leads.
    """
    imported = list(map(os.path.abspath, itertools.takewhile(is_before_standard_library, sys.path)))
    named = filter(None, os.getenv("PYTHONPATH", "").split(os.pathsep))
    added = [folder for folder in named if os.path.abspath(folder) not in imported]
    return os.pathsep.join(added + imported)


def environment():
    """Returns: the variables that an application gets if it is started now."""
    return {**os.environ, "PATH": search_path(), "PYTHONPATH": import_path()}
