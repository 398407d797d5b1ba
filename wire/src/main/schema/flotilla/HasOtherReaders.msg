# Whether a redrive into a topic would repeat records for another reader. Any broker answers, also for groups that the sender may not see.
api 32065 HasOtherReaders versions 0 flexible 0+ forCommands

request
  groupId  string
  topic    string

response
  errorCode  int16   # COORDINATOR_NOT_AVAILABLE if it found none, but could not ask about every group
  found      bool    # another group subscribes to the topic, or has an offset there and was active in the last seven days; or a reader without a group fetches it
