package dev.quorate.server.config;

import dev.quorate.server.GeneratedTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code docs/reference/configuration.md} has all settings, with their defaults and ranges. */
class SettingsPageTest {
    /** With an item in each list, since the settings of an item are known only when one is read. */
    private static final String FOUNDING = """
        joinToken: any
        members:
          - {id: n1, client: '127.0.0.1:1', peer: '127.0.0.1:2', admin: '127.0.0.1:3', host: h1}
          - {id: n2, client: '127.0.0.1:4', peer: '127.0.0.1:5', admin: '127.0.0.1:6', host: h2}
          - {id: n3, client: '127.0.0.1:7', peer: '127.0.0.1:8', admin: '127.0.0.1:9', host: h3}
        buckets: [{compression: {dictionary: none}}]
        """;

    @Test
    void thePageHasAllSettings(@TempDir Path folder) throws Exception {
        YamlSection.Reading reading = new YamlSection.Reading("kvnode.yaml", Map.of());
        for (String file : List.of(FOUNDING, "join: {}")) {
            new ConfigFile(reading, folder, false).settings(file);
        }
        SortedMap<String, List<String>> rows = new TreeMap<>();
        reading.documented.forEach((name, cells) -> rows.put(name, List.of(cells.get(0), cells.get(1), "")));
        GeneratedTable.check("configuration.md", "|Setting|Default|Range|Meaning|", rows);
    }
}
