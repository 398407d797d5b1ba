# Creates, replaces and deletes SCRAM credentials (KIP-554). The client salts the password.
api 51 AlterUserScramCredentials versions 0 flexible 0+ onController

request
  deletions         []Deletion
    name            string
    mechanism       int8       # 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
  upsertions        []Upsertion
    name            string
    mechanism       int8
    iterations      int32
    salt            bytes
    saltedPassword  bytes
    storedKey       bytes tag 10000   # Flotilla's own, for `user import`: both keys replace saltedPassword, which is then empty
    serverKey       bytes tag 10001
    closeConnections  bool tag 10002  # Flotilla's own: brokers close the connections that the user has opened so far

response
  throttleTimeMs    int32
  results           []Result
    user            string
    errorCode       int16
    errorMessage    string?
