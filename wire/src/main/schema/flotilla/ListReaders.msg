# Before retention deletes records, their leader asks every broker where the groups that it coordinates stand.
# The metadata leader asks instead where the readers without a group stand. Format version 9.
api 32170 ListReaders versions 0 flexible 0+

request
  holders     []string      # the groups that these partitions' topics name in retention.hold.groups
  partitions  []Partition
    topicId    uuid
    partition  int32
    dueOffset  int64        # retention wants to delete the records below it
  wantsFetchers  bool tag 0           # instead of the groups
  groupClients   []GroupClient tag 1  # the applications that are known to use groups
    user    string
    client  string                    # the client id without UUIDs and numbers
    ageMs   int64                     # of the last request for a group
  wantsUncommitted  bool tag 2        # for a redrive: also the subscribers without an offset, at -1, and hasGroupless

response
  errorCode  int16
  readers    []Reader       # the holders that have a position, and the active groups below a due offset
    groupId    string
    topicId    uuid
    partition  int32
    offset     int64        # the committed offset, or a share group's start offset
  groupClients   []GroupClient tag 0  # as in the request
    user    string
    client  string
    ageMs   int64
  fetchers       []Fetcher tag 1      # the applications that have fetched in the last day, without a known group
    user           string
    client         string
    topicId        uuid
    activeMinutes  int32              # the minutes in which it has fetched
    partitions     []Fetched
      partition  int32
      offset     int64                # where it continues
      ageMs      int64                # of its last fetch
  hasGroupless   bool tag 2           # a client that may have no group fetches these topics here, now or regularly
