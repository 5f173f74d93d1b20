package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.LogLines;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserApiTest {
    @Test
    void consoleHasOnlyTheRightsOfItsCredentialAndShowsNoSecret(@TempDir Path directory) throws Exception {
        try (ConsoleFixture cluster = new ConsoleFixture(directory);
                LogLines audit = new LogLines("audit")) {
            cluster.startSecuredBroker("a");
            ApiClient root = new ApiClient(cluster.startConsoleAs("root"));
            StringBuilder responses = new StringBuilder();
            responses.append(root.expect(200, "POST", "/users", "{'name':'shop','secret':'hush-first'}"));
            responses.append(root.expect(409, "POST", "/users", "{'name':'shop','secret':'hush-other'}"));
            responses.append(root.expect(400, "POST", "/users", "{'name':'shop','secret':['hush-list']}"));
            responses.append(
                    root.expect(200, "PUT", "/users/shop/secret", "{'secret':'shop-secret','overlapMinutes':5}"));
            root.expect(200, "POST", "/users/shop/entries", "{'resource':'Cluster:*','actions':'Get'}");
            root.expect(200, "POST", "/topics", "{'name':'Payments'}");
            root.expect(200, "PUT", "/quotas", "{'kind':'user','name':'shop','messagesIn':5,'topics':0}");
            cluster.awaitRoute("Payments", 1);
            root.expect(200, "POST", "/topics/Payments/messages", "{'body':'confidential'}");
            for (String path : List.of("/users", "/users/shop", "/brokers/a/config")) {
                responses.append(root.get(path));
            }
            assertThat(responses).contains("previousSecretUntil").doesNotContain("hush", "-secret");

            ApiClient shop = new ApiClient(cluster.startConsoleAs("shop"));
            for (List<String> request : List.of(
                    List.of("POST", "/users", "{'name':'new','secret':'hush-new','superUser':true}"),
                    List.of("PATCH", "/users/shop", "{'superUser':true}"),
                    List.of("PUT", "/users/root/secret", "{'secret':'hush-taken'}"),
                    List.of("POST", "/users/shop/entries", "{'resource':'*','actions':'All'}"),
                    List.of("DELETE", "/users/shop/entries", "{'resource':'Cluster:*'}"),
                    List.of("DELETE", "/users/root", "{}"),
                    List.of("PUT", "/quotas", "{'kind':'user','name':'shop','messagesIn':'unlimited'}"),
                    List.of("DELETE", "/quotas", "{'kind':'user','name':'shop'}"),
                    List.of("POST", "/topics/Payments/messages", "{'body':'forged'}"),
                    List.of("POST", "/topics/Payments/tail", "{}"),
                    List.of("GET", "/topics/Payments/messages", ""),
                    List.of("DELETE", "/topics/Payments", "{}"))) {
                assertThat(shop.send(
                                        request.get(0),
                                        "/api" + request.get(1),
                                        request.get(2).replace('\'', '"'),
                                        "X-Requested-With",
                                        "test")
                                .body())
                        .as("%s", request)
                        .contains("User:shop has no permission")
                        .doesNotContain("confidential");
            }
            assertThat(root.get("/quotas").at("/quotas/0/limits").toString())
                    .isEqualTo("{\"messagesIn\":5,\"topics\":0}");
            assertThat(root.get("/denials?q=shop").path("denials")).isNotEmpty();
            assertThat(audit.of("console request").toString()).contains("secret=***");
            assertThat(audit.of("").toString()).doesNotContain("hush", "-secret");

            assertThat(root.expect(400, "POST", "/users/shop/entries", "{'resource':'orders','actions':'Pub'}")
                            .path("field")
                            .asText())
                    .isEqualTo("resource");
            assertThat(root.expect(400, "POST", "/users/shop/entries", "{'resource':'Topic:a','actions':'Fly'}")
                            .path("field")
                            .asText())
                    .isEqualTo("actions");
            assertThat(root.expect(400, "PUT", "/quotas", "{'kind':'topic','name':'T','groups':1}")
                            .path("field")
                            .asText())
                    .isEqualTo("groups");
            root.expect(400, "PUT", "/quotas", "{'kind':'topic','name':'T'}");
            root.expect(200, "PUT", "/quotas", "{'kind':'group','name':'g','messagesOut':5}");
            root.expect(200, "PUT", "/quotas", "{'kind':'group','name':'g','coldBytesOut':'1KiB'}");
            assertThat(root.get("/quotas").toString()).contains("\"limits\":{\"coldBytesOut\":1024}");
            root.expect(404, "GET", "/users/nobody", "");

            root.expect(200, "POST", "/users/shop/entries", "{'resource':'Topic:Payments','actions':'Sub'}");
            root.expect(200, "POST", "/users/shop/entries", "{'resource':'Topic:a','actions':'All','deny':true}");
            String allow = "{'resource':'Topic:a','actions':'Pub','replace':false}";
            assertThat(root.expect(409, "POST", "/users/shop/entries", allow).toString())
                    .contains("Deny All on Topic:a");
            assertThat(root.get("/users/shop").toString()).contains("Deny");
            root.expect(200, "POST", "/users/shop/entries", allow.replace("false", "true"));
            root.expect(200, "POST", "/users/shop/entries", allow.replace("Pub", "Sub"));
            root.expect(200, "DELETE", "/topics/Payments", "{}");
            assertThat(root.get("/users/shop").toString()).contains("Cluster:*").doesNotContain("Payments");
        }
    }
}
