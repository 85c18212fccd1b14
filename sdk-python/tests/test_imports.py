import ast
import graphlib
import unittest
from pathlib import Path

PACKAGE = Path(__file__).parents[1] / "src/quorate"


def imports_of(file: Path) -> set[str]:
    """Finds the SDK's own modules, also in functions and under TYPE_CHECKING. An absolute import passes through __init__."""
    found = set()
    for node in ast.walk(ast.parse(file.read_text("utf-8"))):
        if isinstance(node, ast.ImportFrom) and node.level:
            names = [node.module] if node.module else [alias.name for alias in node.names]
            found |= {name if name.startswith("_") else "__init__" for name in names}
        elif isinstance(node, ast.Import | ast.ImportFrom) and "quorate" in ast.unparse(node):
            found.add("__init__")
    return found


class ImportsTest(unittest.TestCase):
    def test_there_is_no_cycle(self) -> None:
        graph = {file.stem: imports_of(file) for file in PACKAGE.glob("*.py")}
        order = list(graphlib.TopologicalSorter(graph).static_order())
        self.assertEqual(order[-1], "__init__")
