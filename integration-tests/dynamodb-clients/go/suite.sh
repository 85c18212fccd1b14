. "$here/../redis-clients/go/suite.sh"
