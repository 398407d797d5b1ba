# Has the leader of a built-in dead-letter topic search the next part of it for the letters of some records. Needs DESCRIBE on it. Format version 10.
api 32068 FindLetters versions 0 flexible 0+ forCommands
request
  topic        string
  partition    int32
  fromOffset   int64        # where to continue; 0 at first
  below        []Bound      # the records, in the jobs' topic; without any, it reads no letter
    partition  int32
    offset     int64
response
  errorCode    int16
  startOffset  int64
  endOffset    int64        # with the letters that are not committed yet
  bytes        int64        # about how much all its letters take
  nextOffset   int64        # where this part ends
  found        int64        # how many letters of the part belong to those records
  lastFound    int64 = -1   # the offset of the last of them
  firstOther   int64 = -1   # the offset of the part's first letter of another record
  partitions   []int32      # those of the jobs' topic for which it found a letter
