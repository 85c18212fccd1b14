. "$here/../redis-clients/node/suite.sh"
