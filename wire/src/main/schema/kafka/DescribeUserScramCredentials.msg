# Lists users and their SCRAM mechanisms (KIP-554).
api 50 DescribeUserScramCredentials versions 0 flexible 0+

request
  users              []UserName?   # null or empty: all users
    name             string

response
  throttleTimeMs     int32
  errorCode          int16
  errorMessage       string?
  results            []Result
    user             string
    errorCode        int16
    errorMessage     string?
    credentialInfos  []CredentialInfo
      mechanism      int8          # 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
      iterations     int32
