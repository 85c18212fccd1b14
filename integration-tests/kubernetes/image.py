"""Stands in for the image: the tar.gz where distribution/Dockerfile has it, among this machine's own programs."""

import shutil
from pathlib import Path

from control_plane import GATEWAY, PORT
from waiting import sh

JAVA = Path(shutil.which("java") or "/usr/bin/java").resolve().parents[1]
VARIABLES = {
    "PATH": f"{JAVA}/bin:/usr/sbin:/usr/bin",
    "HOME": "/nonexistent",
    "KUBERNETES_SERVICE_HOST": GATEWAY,
    "KUBERNETES_SERVICE_PORT": str(PORT),
    # All pods share a few cores, and run too briefly to repay class archives or the optimising compiler.
    "KVCTL_BUILD": "never",
    "KVNODE_BUILD": "never",
    "KVNODE_OPTS": "-XX:TieredStopAtLevel=1",
    "KVCTL_TIMEOUT": "30s",
}

# No registry has an image with this tag.
MISSING = "missing"
# An image with this tag has a kvctl that works, and a kvnode that exits at once.
CRASHING = "crashing"
# An image with this tag has the programs of the previous release.
FORMER = "former"


class Image:
    def __init__(self, archive: Path, usr: Path) -> None:
        self.package = usr / "lib/quorate"
        self.package.mkdir(parents=True)
        sh(f"tar -xf '{archive}' --strip-components=1", self.package)
        (usr / "bin").mkdir()
        for program in "kvctl", "kvnode":
            (usr / "bin" / program).symlink_to(f"../lib/quorate/bin/{program}")
        for folder in "", "bin", "lib":
            for own in Path("/usr", folder).iterdir():
                if not (usr / folder / own.name).exists():
                    (usr / folder / own.name).symlink_to(f"/machine{own}")
        others = [Path("/etc/alternatives"), Path("/etc/ssl"), *Path("/etc").glob("java*"), JAVA]
        self.mounts = [(usr, "/usr"), (Path("/usr"), "/machine/usr")]
        self.mounts += [(path, str(path)) for path in others if path.is_dir() and not path.is_relative_to("/usr")]
