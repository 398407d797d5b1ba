# The console names a connection that it has opened for a browser, so that its broker can send SetClientAddress for it. Needs no
# login, and only ApiVersions may come before it.
api 32037 AddressTicket versions 0 flexible 0+
request
response
  brokerId  int32
  ticket    uuid     # good for one SetClientAddress, until the connection's next request
