"""terminal.py COMMAND...: runs the command on a terminal of 80 columns, prints what it wrote there, and exits as it did."""

import contextlib
import fcntl
import os
import struct
import subprocess
import sys
import termios
import tty


def main() -> int:
    screen, terminal = os.openpty()
    tty.setraw(terminal)
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    with subprocess.Popen(sys.argv[1:], stdout=terminal, stderr=terminal) as command:
        os.close(terminal)
        # Linux reports the end of the output as an error.
        with contextlib.suppress(OSError):
            while output := os.read(screen, 4096):
                sys.stdout.buffer.write(output)
        return command.wait()


sys.exit(main())
