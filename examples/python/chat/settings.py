"""What the processes of the chat read from their environment."""

import os
from pathlib import Path
from urllib.parse import quote

# Beside the code, so that processes share it wherever they are started.
DATABASE = Path(__file__).resolve().with_name("chat.db")

# Any engine that processes can share, so not memory://.
PONOS_URL = os.environ.get("PONOS_URL", f"sqlite://{quote(str(DATABASE))}")
PROVIDER_URL = os.environ.get("PROVIDER_URL", "http://127.0.0.1:8001")

# The provider allows so many tokens in any period of so many seconds.
QUOTA_TOKENS = int(os.environ.get("QUOTA_TOKENS", "2000"))
QUOTA_SECONDS = float(os.environ.get("QUOTA_SECONDS", "10"))
