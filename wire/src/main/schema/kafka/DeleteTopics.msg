# Deletes topics: by name in the plain list until 5, then by name or id.
api 20 DeleteTopics versions 1-6 flexible 4+ onController

request
  topics      []Topic   6+
    name      string?       = null
    topicId   uuid
  topicNames  []string  1-5 ignorable
  timeoutMs   int32

response
  throttleTimeMs  int32
  responses       []Topic
    name          string?6+
    topicId       uuid       6+ ignorable
    errorCode     int16
    errorMessage  string?    5+ = null ignorable
