# Records of the cluster metadata log that hold SCRAM credentials.

# A user's credential for one mechanism; replaces the earlier one.
data ClusterScramCredentialRecord versions 0 flexible 0+
  name          string
  mechanism     int8       # 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
  iterations    int32
  salt          bytes
  storedKey     bytes
  serverKey     bytes
  loginEpoch    int32 tag 0   # brokers close the user's connections that logged in at a lower one; 0 before format version 10

# A credential that was deleted.
data ClusterScramRemovalRecord versions 0 flexible 0+
  name          string
  mechanism     int8

# Written once, before the cluster's first credential. From this key, all brokers derive the same salts for unknown users.
data ClusterScramKeyRecord versions 0 flexible 0+
  key           bytes
