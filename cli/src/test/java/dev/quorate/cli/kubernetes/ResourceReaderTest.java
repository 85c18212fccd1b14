package dev.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.quorate.cli.kubernetes.Installation.Rack;
import dev.quorate.cli.kubernetes.Resources.Claim;
import dev.quorate.cli.kubernetes.Resources.Pod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kinds of volume and the states of pods that the rig's stand-ins do not make. */
class ResourceReaderTest {
    private static final String CLAIMS =
            "{items: [{metadata: {name: data-db-0}, spec: {volumeName: v}, status: {phase: Bound}},"
                    + "{metadata: {name: data-db-b-0, labels: {a: other}}}, {metadata: {name: data-db-former-0, labels: {a: b}}}]}";

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** The Node m1 has lost its labels, and another one has the label m2. */
    private static List<Claim> claims(String volume, String secondPageOfPods) throws Exception {
        Map<String, String> answers = Map.of(
                ".*/persistentvolumeclaims\\?.*", CLAIMS,
                ".*/pods\\?.*continue=", "{metadata: {continue: more}}",
                ".*/pods\\?.*continue=more", secondPageOfPods,
                ".*/persistentvolumes/v", volume,
                ".*/nodes/m1", "{}",
                ".*/nodes\\?.*%3Dm2&.*", "{items: [{}]}",
                ".*/nodes\\?.*%3D(?!m2).*", "{}");
        Installation installation = new Installation(
                "db",
                "a=b",
                "",
                List.of(new Rack("rack1", "db", 3)),
                "",
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                new Installation.Volumes(0, true, List.of("topolvm.io"), true));
        ResourceReader.Server server = path ->
                answers.keySet().stream().filter(path::matches).findFirst().map(found -> json(answers.get(found)));
        return new ResourceReader(server, new ApiPaths("shop"), installation).claims(List.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "local: {}|kubernetes.io/hostname|In|m9|m9",
                "hostPath: {}|kubernetes.io/hostname|In|m9|m9",
                "csi: {driver: topolvm.io}|topology.topolvm.io/node|In|m9|m9",
                "local: {}|kubernetes.io/hostname|In|m1|''",
                "local: {}|kubernetes.io/hostname|In|m2|''",
                "local: {}|kubernetes.io/hostname|In|m8, m9|''",
                "local: {}|kubernetes.io/hostname|NotIn|m9|''",
                "local: {}|topology.kubernetes.io/zone|In|empty|''",
                "csi: {driver: network.example.com}|kubernetes.io/hostname|In|m9|''",
                "nfs: {}|kubernetes.io/hostname|In|m9|''",
            })
    void onlyALocalVolumeOfOneMissingMachineIsLost(
            String source, String label, String operator, String values, String lost) throws Exception {
        String term =
                "{matchExpressions: [{key: '" + label + "', operator: " + operator + ", values: [" + values + "]}]}";
        String volume = "{spec: {" + source + ", nodeAffinity: {required: {nodeSelectorTerms: [" + term + "]}}}}";

        assertThat(claims(volume, "{}").get(0).lostMachine()).isEqualTo(lost);
    }

    @Test
    void aClaimIsOursByItsNameOrByItsLabels() throws Exception {
        assertThat(claims("{}", "{}")).extracting(Claim::pod).containsExactly("db-0", "db-former-0");
    }

    @Test
    void thePodOfAStrangerCountsAsAUseOfTheClaim() throws Exception {
        String pods = "{items: [{spec: {nodeName: m1, volumes: [{persistentVolumeClaim: {claimName: data-db-0}}]}}]}";

        assertThat(claims("{}", pods).get(0).mounted()).isTrue();
        assertThat(claims("{}", "{}").get(0).mounted()).isFalse();
    }

    @Test
    void aSidecarThatCrashesDoesNotMakeTheNodeLookStopped() {
        String containers =
                "[{name: mesh, state: {waiting: {reason: CrashLoopBackOff}}}, {name: quorate, state: {running: {}}}]";
        Fields pod = new Fields(json("{spec: {nodeName: m1}, status: {containerStatuses: " + containers + "}}"));

        assertThat(ResourceReader.pod(pod).phase()).isEqualTo(Pod.Phase.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({
        "20Gi, 21474836480",
        "1.5T, 1500000000000",
        "5k, 5000",
        "1e9, 1000000000",
        "1181116006400m, 1181116006",
        "'', 0"
    })
    void readsQuantities(String text, long bytes) {
        assertThat(new Fields(new JsonPrimitive(text)).bytes()).isEqualTo(bytes);
    }
}
