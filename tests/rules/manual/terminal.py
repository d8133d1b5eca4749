"""A narrow terminal for the program's output, and the check that the output fits."""

import fcntl
import os
import pty
import re
import struct
import termios
import threading
import tty

COLUMNS = 80
TIMEOUT_SECONDS = 60


def too_wide(output: str) -> list[str]:
    """The lines that exceed the terminal, apart from commands and paths, which are copied whole."""
    command = r"(?:^|: |  )(?:\./dev |rejoin |cd |build/|go build|cmake |rm -r |\$ )"
    path = r"\S*/\S{20,}$"
    return [line for line in output.splitlines() if len(line) > COLUMNS and not re.search(f"{command}|{path}", line)]


class Terminal:
    """A pseudo-terminal that collects what is written to `file`."""

    def __init__(self) -> None:
        self.master, self.file = pty.openpty()
        tty.setraw(self.file)
        fcntl.ioctl(self.file, termios.TIOCSWINSZ, struct.pack("HHHH", 40, COLUMNS, 0, 0))
        self.data = b""
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        try:
            while part := os.read(self.master, 65536):
                self.data += part
        except OSError:  # the last writer has closed it
            pass

    def close(self) -> str:
        """Returns the text, without the progress lines that were overwritten."""
        os.close(self.file)
        self.reader.join(TIMEOUT_SECONDS)
        os.close(self.master)
        return re.sub(r"(?m)^.*\r\x1b\[K", "", self.data.decode(errors="replace"))
