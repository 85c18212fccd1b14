. "$here/../redis-clients/java/suite.sh"
