"""What the clients saw, and the guarantees that it must meet."""

from collections import Counter
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple


class Record(NamedTuple):
    partition: int
    offset: int
    number: int  # counts the records in the order of their sending; -1 if the value is damaged


@dataclass
class History:
    sent: int = 0
    acknowledged: list[Record] = field(default_factory=list)
    read: list[Record] = field(default_factory=list)
    stored: list[Record] = field(default_factory=list)  # read from the beginning, after the last fault

    def violations(self) -> dict[str, list[Record]]:
        """The records that break each guarantee."""
        stored = set(self.stored)
        copies = Counter(record.number for record in self.stored)
        neighbours = [(a, b) for a, b in pairwise(sorted(self.stored)) if a.partition == b.partition]
        return {
            "no acknowledged record is lost": [record for record in self.acknowledged if record not in stored],
            "no record that was read disappears": [record for record in self.read if record not in stored],
            "no record is stored twice": [record for record in self.stored if copies[record.number] > 1],
            "no record is damaged or made up": [record for record in self.stored if not 0 <= record.number < self.sent],
            "records keep their order": [b for a, b in neighbours if b.number < a.number],
            "offsets have no gaps": [b for a, b in neighbours if b.offset != a.offset + 1],
        }
