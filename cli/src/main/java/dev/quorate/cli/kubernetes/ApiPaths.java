package dev.quorate.cli.kubernetes;

/** Where the API server has the objects of a namespace. */
record ApiPaths(String namespace) {
    String pods() {
        return "/api/v1/namespaces/" + namespace + "/pods";
    }

    String claims() {
        return "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims";
    }

    String secret(String name) {
        return "/api/v1/namespaces/" + namespace + "/secrets/" + name;
    }

    String statefulSet(String name) {
        return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name;
    }

    String budget(String name) {
        return "/apis/policy/v1/namespaces/" + namespace + "/poddisruptionbudgets/" + name;
    }
}
