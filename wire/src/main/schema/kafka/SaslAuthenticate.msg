# Carries one SASL token in each direction (KIP-152). 1 adds the session's lifetime (KIP-368).
api 36 SaslAuthenticate versions 0-2 flexible 2+

request
  authBytes          bytes

response
  errorCode          int16
  errorMessage       string?
  authBytes          bytes
  sessionLifetimeMs  int64    1+ ignorable   # 0: the session does not expire
