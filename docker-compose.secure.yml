# The cluster of docker-compose.yml by certificate, and with rights: docs/operations/security.md says how to make ./certificates.
#
#   docker compose -f docker-compose.yml -f docker-compose.secure.yml up --build
#
# A node reads its key as one of the group CERTIFICATES_GROUP. The keys of the authorities and of clients lie in the same
# folder, and are for their owner alone.
x-settings: &settings
  # The folders of the cluster without certificates are refused: rights would not be asked for there.
  COUNTERFOIL_CLUSTER_NAME: compose-secure
  COUNTERFOIL_CLUSTER_ADMINISTRATOR: admin
  COUNTERFOIL_TLS_NODE_CA_FILE: /certificates/node-ca.pem
  COUNTERFOIL_TLS_CLIENT_CA_FILE: /certificates/client-ca.pem
  # For the health check, which shows the node's own certificate.
  COUNTERFOIL_CA_FILE: /certificates/node-ca.pem

x-secure: &secure
  group_add: ["${CERTIFICATES_GROUP:?the number of the group that may read the keys of the nodes}"]
  # The folder and not its files, so that those that are renewed are seen.
  volumes: ["./certificates:/certificates:ro"]

services:
  node1:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node1.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node1-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node1.pem
      COUNTERFOIL_KEY_FILE: /certificates/node1-key.pem
  node2:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node2.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node2-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node2.pem
      COUNTERFOIL_KEY_FILE: /certificates/node2-key.pem
  node3:
    <<: *secure
    environment:
      <<: *settings
      COUNTERFOIL_TLS_CERTIFICATE_FILE: /certificates/node3.pem
      COUNTERFOIL_TLS_KEY_FILE: /certificates/node3-key.pem
      COUNTERFOIL_CERTIFICATE_FILE: /certificates/node3.pem
      COUNTERFOIL_KEY_FILE: /certificates/node3-key.pem
