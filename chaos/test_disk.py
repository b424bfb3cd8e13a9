import stat
import unittest
from random import Random

from disk import PAGE, Inode


class DiskTest(unittest.TestCase):
    def setUp(self) -> None:
        self.file = Inode(stat.S_IFREG)
        self.root = Inode(stat.S_IFDIR, names={"file": self.file})
        self.file.write(0, b"flushed")
        self.file.sync()
        self.root.sync()

    def test_unflushed_changes_are_lost(self) -> None:
        self.file.truncate(2)
        self.file.write(1, b"something else")
        self.root.lose_power(Random(1), survival=0)
        self.assertEqual(self.file.data, b"flushed")

    def test_name_needs_the_flush_of_its_directory(self) -> None:
        self.root.names["renamed"] = self.root.names.pop("file")
        self.file.sync()
        self.root.lose_power(Random(1), survival=0)
        self.assertEqual(list(self.root.names), ["file"])

    def test_name_can_survive_without_its_content(self) -> None:
        self.root.names["file"] = Inode(stat.S_IFREG)
        self.root.names["file"].write(0, b"new")
        self.root.lose_power(Random(1), survival=0, keep_names=True)
        self.assertEqual(self.root.names["file"].data, b"")

    def test_truncated_bytes_do_not_return_when_the_file_grows(self) -> None:
        self.file.truncate(0)
        self.file.write(PAGE, b"x")
        self.file.sync()
        self.root.lose_power(Random(1), survival=0)
        self.assertEqual(self.file.data, bytes(PAGE) + b"x")

    def test_torn_write_keeps_some_pages(self) -> None:
        self.file.write(PAGE, b"x" * 20 * PAGE)
        self.root.lose_power(Random(1), survival=0.5)
        self.assertTrue(self.file.data.startswith(b"flushed"))
        self.assertIn(self.file.data.count(b"x"), range(PAGE, 20 * PAGE, PAGE))
