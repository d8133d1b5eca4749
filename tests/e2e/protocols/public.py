"""public.py REJOIN CLASS: the scenarios of scenarios/real/public show what their comments say."""

import shutil
import subprocess
import unittest

from init_support import ROOT, InitCase, debian, system
from servers import conda


class PublicCase(InitCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "scenarios/real/public", self.folder, dirs_exist_ok=True)

    def incident(self, status, name, *settings):
        file = f"{type(self).__name__.lower()}.yaml"
        return self.rejoin(status, "run", file, "--set", f"incident={name}", *system(*settings))


class Openldap(PublicCase):
    def test_a_killed_provider_keeps_its_changes_to_itself_without_checkpoints(self):
        root = f"settings.root={debian('slapd', 'ldap-utils') or '/.'}"
        self.assertIn("violated replicas-converge", self.incident(1, "lone-restart", root))
        self.incident(0, "lone-restart", root, "settings.checkpoint=syncprov-checkpoint 1 1")


class Tarantool(PublicCase):
    def test_slow_disks_make_the_replicas_differ(self):
        root = f"settings.root={debian('tarantool') or '/.'}"
        self.incident(0, "missed-overwrites", root)
        self.assertIn("violated replicas-converge", self.incident(1, "slow-disk-load", root))


class Valkey(PublicCase):
    def test_a_primary_that_is_cut_off_loses_writes(self):
        root = f"settings.root={conda('valkey-server=9.1.0')}"
        self.incident(0, "missed-overwrites", root)
        self.assertIn("violated acknowledged-writes-survive", self.incident(1, "cut-in-turn", root))


class Seaweedfs(PublicCase):
    def test_synced_files_are_lost_with_the_power(self):
        root = f"settings.root={conda('seaweedfs=4.18')}"
        self.incident(0, "repeated-restarts", root)
        self.assertRegex(self.incident(1, "volumes-lose-power", root), "violated (linearizable|last-reads-answered)")


class Hazelcast(PublicCase):
    def test_a_member_may_miss_writes(self):
        subprocess.run(["mvn", "-q", "dependency:copy", "-Dartifact=com.hazelcast:hazelcast:5.7.0", "-DoutputDirectory=."],
                       cwd=self.folder, check=True)
        self.incident(0, "missed-overwrites")


if __name__ == "__main__":
    unittest.main()
