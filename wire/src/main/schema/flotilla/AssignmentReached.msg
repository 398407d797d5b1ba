# A partition's leader tells the metadata leader that the partition's replicas are those it was assigned, and that this is
# committed in the partition's Raft group. Private to brokers.
api 32013 AssignmentReached versions 0 flexible 0+ onController

request
  topicId           uuid
  partition         int32
  assignmentOffset  int64      # of the metadata record that made the assignment
  voters            []int32    # of the group
  recoveryTerm      int32 tag 0  # if not 0, the request only reports a forced recovery before this term

response
  errorCode     int16
  errorMessage  string?    = null
