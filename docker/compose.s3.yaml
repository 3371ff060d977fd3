# Stores the backups in an S3-compatible bucket instead of the volume `backups`. It needs Compose 2.24.4 or newer:
#
#   export AITTA_BACKUP_DIR=s3://BUCKET/PREFIX AWS_REGION=... AWS_ACCESS_KEY_ID=... AWS_SECRET_ACCESS_KEY=...
#   docker compose -f docker/compose.yaml -f docker/compose.s3.yaml up --build
#
# For a store other than Amazon S3, also export AWS_ENDPOINT_URL, with an address that the containers can reach.

# Compose takes a variable without a value from your shell, so that no credentials are stored in this file.
x-store: &store
  AITTA_BACKUP_DIR: "${AITTA_BACKUP_DIR:?set it to s3://BUCKET/PREFIX}"
  AWS_ENDPOINT_URL:
  AWS_REGION:
  AWS_ACCESS_KEY_ID:
  AWS_SECRET_ACCESS_KEY:
  AWS_SESSION_TOKEN:

services:
  n1: { environment: *store, volumes: !override ["n1:/var/lib/aitta"] }
  n2: { environment: *store, volumes: !override ["n2:/var/lib/aitta"] }
  n3: { environment: *store, volumes: !override ["n3:/var/lib/aitta"] }
  n4: { environment: *store, volumes: !override ["n4:/var/lib/aitta"] }
  n5: { environment: *store, volumes: !override ["n5:/var/lib/aitta"] }
  restore: { environment: *store, volumes: !reset [] }
