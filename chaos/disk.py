"""A disk in memory that keeps only what POSIX promises when the power fails.

The content of a file is durable after its fsync, and a name after the fsync of its directory.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from random import Random

PAGE = 4096


@dataclass(eq=False)
class Inode:
    """A file or a directory."""

    mode: int
    modified: float = field(default_factory=time.time)
    names: dict[str, Inode] = field(default_factory=dict)
    durable_names: dict[str, Inode] = field(default_factory=dict)
    data: bytearray = field(default_factory=bytearray)
    durable_data: bytearray = field(default_factory=bytearray)
    dirty_pages: set[int] = field(default_factory=set)

    def write(self, offset: int, content: bytes) -> None:
        end = offset + len(content)
        _resize(self.data, max(end, len(self.data)))
        self.data[offset:end] = content
        self._changed(offset, end)

    def truncate(self, size: int) -> None:
        self._changed(size, len(self.data))
        _resize(self.data, size)

    def sync(self) -> None:
        self.durable_names = dict(self.names)
        self._write_back(self.dirty_pages)

    def lose_power(self, random: Random, survival: float, keep_names: bool = False) -> None:
        """Reverts this inode and all below it. Each unflushed page survives with the given probability."""
        survivors = {page for page in sorted(self.dirty_pages) if random.random() < survival}
        if survivors:
            self._write_back(survivors)
        self.dirty_pages = set()
        self.data = bytearray(self.durable_data)
        if keep_names:
            self.durable_names = self.names
        self.names = dict(self.durable_names)
        for child in self.names.values():
            child.lose_power(random, survival, keep_names)

    def _changed(self, start: int, end: int) -> None:
        self.dirty_pages.update(range(start // PAGE, (end + PAGE - 1) // PAGE))
        self.modified = time.time()

    def _write_back(self, pages: set[int]) -> None:
        _resize(self.durable_data, len(self.data))
        for page in pages:
            span = slice(page * PAGE, (page + 1) * PAGE)
            self.durable_data[span] = self.data[span]
        self.dirty_pages = set()


def _resize(data: bytearray, size: int) -> None:
    del data[size:]
    data.extend(bytes(size - len(data)))
