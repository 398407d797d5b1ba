# Deletes what a share group without members knows of some topics (KIP-932).
api 92 DeleteShareGroupOffsets versions 0 flexible 0+

request
  groupId      string
  topics       []Topic
    topicName  string

response
  throttleTimeMs  int32
  errorCode       int16
  errorMessage    string?  = null
  responses       []Topic
    topicName     string
    topicId       uuid
    errorCode     int16
    errorMessage  string?  = null
