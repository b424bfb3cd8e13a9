"""Serves a simulated disk through FUSE, in a process of its own."""

import errno
import multiprocessing
import os
import stat
import subprocess
import time
from multiprocessing.queues import SimpleQueue
from pathlib import Path
from random import Random

from fusepy import FUSE, FuseOSError, Operations

from disk import PAGE, Inode
from waiting import wait_until


class Mount:
    def __init__(self, path: Path, seed: int) -> None:
        self._path = path
        processes = multiprocessing.get_context("spawn")
        self._power_cuts: SimpleQueue[float] = processes.SimpleQueue()
        processes.Process(target=_serve, args=(path, seed, self._power_cuts), daemon=True).start()
        wait_until(f"{path} is mounted", path.is_mount)

    def lose_power(self, survival: float) -> None:
        """Unmounts the disk, so that the kernel forgets its cache too. No process may be using it."""
        subprocess.run(["umount", self._path], check=True)
        self._power_cuts.put(survival)
        wait_until(f"{self._path} is mounted", self._path.is_mount)


def _serve(path: Path, seed: int, power_cuts: "SimpleQueue[float]") -> None:
    root = Inode(stat.S_IFDIR | 0o755)
    random = Random(seed)
    while True:
        FUSE(_FileSystem(root), str(path), foreground=True, nothreads=True, allow_other=True, big_writes=True)
        survival = power_cuts.get()
        root.lose_power(random, survival, keep_names=random.random() < survival)


class _FileSystem(Operations):  # type: ignore[misc]  # fusepy has no types
    """The calls that a node makes. FUSE hides a file that is deleted while open, so paths identify all files."""

    def __init__(self, root: Inode) -> None:
        self._root = root

    def _find(self, path: str) -> Inode:
        inode = self._root
        for name in filter(None, path.split("/")):
            if name not in inode.names:
                raise FuseOSError(errno.ENOENT)
            inode = inode.names[name]
        return inode

    def _name(self, path: str, inode: Inode) -> None:
        self._find(os.path.dirname(path)).names[os.path.basename(path)] = inode

    def getattr(self, path: str, handle: int | None = None) -> dict[str, float]:
        inode = self._find(path)
        return {"st_mode": inode.mode, "st_nlink": 1, "st_size": len(inode.data), "st_mtime": inode.modified}

    def statfs(self, path: str) -> dict[str, int]:
        pages = (16 << 30) // PAGE
        return {"f_bsize": PAGE, "f_frsize": PAGE, "f_blocks": pages, "f_bfree": pages, "f_bavail": pages}

    def chmod(self, path: str, mode: int) -> None:
        self._find(path).mode = mode

    def utimens(self, path: str, times: tuple[float, float] | None = None) -> None:
        self._find(path).modified = times[1] if times else time.time()

    def readdir(self, path: str, handle: int) -> list[str]:
        return [".", "..", *self._find(path).names]

    def mkdir(self, path: str, mode: int) -> None:
        self._name(path, Inode(stat.S_IFDIR | mode))

    def create(self, path: str, mode: int) -> int:
        self._name(path, Inode(stat.S_IFREG | mode))
        return 0

    def rename(self, old: str, new: str) -> None:
        self._name(new, self._find(old))
        self.unlink(old)

    def unlink(self, path: str) -> None:
        del self._find(os.path.dirname(path)).names[os.path.basename(path)]

    def rmdir(self, path: str) -> None:
        if self._find(path).names:
            raise FuseOSError(errno.ENOTEMPTY)
        self.unlink(path)

    def read(self, path: str, size: int, offset: int, handle: int) -> bytes:
        return bytes(self._find(path).data[offset : offset + size])

    def write(self, path: str, content: bytes, offset: int, handle: int) -> int:
        self._find(path).write(offset, content)
        return len(content)

    def truncate(self, path: str, size: int, handle: int | None = None) -> None:
        self._find(path).truncate(size)

    def fsync(self, path: str, only_data: int, handle: int) -> None:
        self._find(path).sync()

    fsyncdir = fsync
