import unittest

from history import History, Record

FIRST, SECOND = Record(0, 0, 0), Record(0, 1, 1)


def broken(history: History) -> list[str]:
    return [rule for rule, records in history.violations().items() if records]


class HistoryTest(unittest.TestCase):
    def test_unacknowledged_records_may_be_stored_or_not(self) -> None:
        self.assertEqual(broken(History(4, [FIRST], [FIRST], [FIRST, Record(1, 0, 2), SECOND])), [])

    def test_each_guarantee_can_fail_alone(self) -> None:
        histories = {
            "no acknowledged record is lost": History(2, acknowledged=[SECOND], stored=[FIRST]),
            "no record that was read disappears": History(3, read=[SECOND], stored=[FIRST, Record(0, 1, 2)]),
            "no record is stored twice": History(1, stored=[FIRST, Record(0, 1, 0)]),
            "no record is damaged or made up": History(1, stored=[FIRST, SECOND]),
            "records keep their order": History(2, stored=[Record(0, 0, 1), Record(0, 1, 0)]),
            "offsets have no gaps": History(2, stored=[FIRST, Record(0, 2, 1)]),
        }
        self.assertEqual(histories.keys(), History().violations().keys())
        for rule, history in histories.items():
            self.assertEqual(broken(history), [rule])
