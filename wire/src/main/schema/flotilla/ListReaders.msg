# Before retention deletes records, their leader asks every broker where the groups that it coordinates stand. Format version 6.
api 32170 ListReaders versions 0 flexible 0+

request
  holders     []string      # the groups that these partitions' topics name in retention.hold.groups
  partitions  []Partition
    topicId    uuid
    partition  int32
    dueOffset  int64        # retention wants to delete the records below it

response
  errorCode  int16
  readers    []Reader       # the holders that have a position, and the active groups below a due offset
    groupId    string
    topicId    uuid
    partition  int32
    offset     int64        # the committed offset, or a share group's start offset
