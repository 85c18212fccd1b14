"""Checks what docs/develop/indexes.md says of its programs. RecipesIT makes the module `recipes` of that page."""

import contextlib
import io
import unittest
from concurrent.futures import ThreadPoolExecutor

with contextlib.redirect_stdout(io.StringIO()) as printed:
    import recipes


def tearDownModule() -> None:
    recipes.client.close()


class IndexesTest(unittest.TestCase):
    def test_the_programs_print_what_their_comments_say(self) -> None:
        self.assertEqual(printed.getvalue().splitlines(), ["17 {'name': 'Ann', 'city': 'Oslo', 'age': 34}", "1", "['skis']"])
        self.assertEqual([entry.key for entry in recipes.page.entries + recipes.younger.entries], ["18", "17"])

    def test_two_renames_at_once_move_each_user_once(self) -> None:
        recipes.users.put_many({f"user{age}": {"name": "Cy", "city": "Edo", "age": age} for age in range(150)})
        with ThreadPoolExecutor(2) as threads:
            list(threads.map(recipes.rename_city, ["Edo", "Edo"], ["Tokyo", "Tokio"]))
        ages = [entry.value["age"] for city in ("Tokyo", "Tokio") for entry in recipes.by_city.query(city)]
        self.assertEqual((sorted(ages), recipes.by_city.count("Edo")), (list(range(150)), 0))

    def test_a_value_with_too_many_entries_is_refused(self) -> None:
        recipes.articles.put("many", {"tags": list(range(256)), "published": ""})
        with self.assertRaisesRegex(recipes.quorate.QuorateError, "REQUEST_INVALID"):
            recipes.articles.put("many", {"tags": list(range(257)), "published": ""})
