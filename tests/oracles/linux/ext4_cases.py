"""Every power failure on ext4. Its journal is shared, so each failure needs boots of its own."""

from kit import simulated
from power_failures import FAILURES, check_outcomes


@simulated("recorded on loop images, see power_failures.py")
def test_ext4_shows_all_of_its_outcomes_and_no_others(simulator):
    for name in FAILURES:
        check_outcomes(simulator, "ext4", [name], lives=5)
