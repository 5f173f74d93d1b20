package io.pharos.nameserver.handler;

import static io.pharos.nameserver.handler.HandlerFixture.assertPlainSuccess;
import static io.pharos.nameserver.handler.HandlerFixture.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.nameserver.kv.KvStore;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvHandlersTest {
    @TempDir
    private Path directory;

    private HandlerFixture server;

    @BeforeEach
    void open() throws Exception {
        server = new HandlerFixture(directory);
    }

    @Test
    @Tag("100")
    void valueIsPersistedBeforeTheResponse() throws Exception {
        assertPlainSuccess(server.call(new PutKvConfig("ns", "k", "v")));

        assertThat(directory.resolve("kvConfig.json")).hasContent("{\"configTable\":{\"ns\":{\"k\":\"v\"}}}");
    }

    @Test
    @Tag("100")
    void anEmptyValueIsAValue() {
        assertPlainSuccess(server.call(new PutKvConfig("ns", "k", "")));

        assertThat(server.call(new GetKvConfig("ns", "k")).ext()).isEqualTo(ExtFields.of("value", ""));
    }

    @Test
    @Tag("100")
    void aPutNeedsNamespaceKeyAndValue() {
        server.assertMandatory(new PutKvConfig("ns", "k", "v"), "namespace", "key", "value");
        assertRefused(
                server.call(new PutKvConfig(" ", "k", "v")),
                1,
                "PUT_KV_CONFIG: header field namespace is [ ]; it is mandatory");
        assertThat(server.kv.size()).isZero();
    }

    @Test
    @Tag("100")
    void aPutThatCannotBeStoredNamesTheEntryAndChangesNothing() throws Exception {
        server.call(new PutKvConfig("ns", "k", "old"));
        breakDirectory();

        Reply response = server.call(new PutKvConfig("ns", "k", "new"));

        assertRefused(response, 1, "PUT_KV_CONFIG of namespace[ns] key[k] refused: ");
        assertThat(response.remark()).contains("the log").doesNotContain(directory.toString());
        assertThat(server.call(new GetKvConfig("ns", "k")).ext()).isEqualTo(ExtFields.of("value", "old"));
    }

    @Test
    @Tag("100")
    void putOverTheSizeLimitNamesTheLimitAndRemedy() {
        Reply response = server.call(new PutKvConfig("ns", "k", "v".repeat(KvStore.MAX_BYTES)));

        assertRefused(response, 1, "PUT_KV_CONFIG of namespace[ns] key[k] refused: ");
        assertThat(response.remark()).contains("at most " + KvStore.MAX_BYTES).contains("delete entries first");
    }

    @Test
    @Tag("100")
    void putGetsSystemBusyWhenTheQueueIsFull() {
        server.admin.full = true;

        assertRefused(server.call(new PutKvConfig("ns", "k", "v")), 2, "[OVERLOAD]system busy");
        assertThat(server.kv.size()).isZero();
    }

    @Test
    @Tag("101")
    void valueIsReturnedAsAHeaderField() {
        server.call(new PutKvConfig("ns", "k", "a;b=c"));

        Reply response = server.call(new GetKvConfig("ns", "k"));

        assertThat(response.code()).isZero();
        assertThat(response.ext()).isEqualTo(ExtFields.of("value", "a;b=c"));
        assertThat(response.body().hasRemaining()).isFalse();
    }

    @Test
    @Tag("101")
    void unknownNamespaceOrKeyGetsTheApacheRemark() {
        server.call(new PutKvConfig("ns", "k", "v"));

        assertRefused(server.call(new GetKvConfig("ns", "no")), 22, "No config item, Namespace: ns Key: no");
        assertRefused(server.call(new GetKvConfig("no", "k")), 22, "No config item, Namespace: no Key: k");
    }

    @Test
    @Tag("101")
    void overlongKeyIsTruncatedInTheRemark() {
        Reply response = server.call(new GetKvConfig("n\ns", "k".repeat(100_000)));

        assertRefused(response, 22, "No config item, Namespace: n?s Key: kkk");
        assertThat(String.valueOf(response.remark())).hasSizeLessThan(400);
    }

    @Test
    @Tag("101")
    void aGetNeedsNamespaceAndKey() {
        server.assertMandatory(new GetKvConfig("ns", "k"), "namespace", "key");
    }

    @Test
    @Tag("102")
    void aDeletedValueIsGoneOnDiskToo() throws Exception {
        server.call(new PutKvConfig("ns", "k", "v"));

        assertPlainSuccess(server.call(new DeleteKvConfig("ns", "k")));

        assertThat(server.call(new GetKvConfig("ns", "k")).code()).isEqualTo(22);
        assertThat(directory.resolve("kvConfig.json")).hasContent("{\"configTable\":{\"ns\":{}}}");
    }

    @Test
    @Tag("102")
    void deletingAMissingKeySucceeds() {
        assertPlainSuccess(server.call(new DeleteKvConfig("no", "no")));
    }

    @Test
    @Tag("102")
    void aDeleteNeedsNamespaceAndKey() {
        server.assertMandatory(new DeleteKvConfig("ns", "k"), "namespace", "key");
    }

    @Test
    @Tag("102")
    void aDeleteThatCannotBeStoredNamesTheEntryAndChangesNothing() throws Exception {
        server.call(new PutKvConfig("ns", "k", "v"));
        breakDirectory();

        assertRefused(
                server.call(new DeleteKvConfig("ns", "k")), 1, "DELETE_KV_CONFIG of namespace[ns] key[k] refused: ");
        assertThat(server.kv.get("ns", "k")).contains("v");
    }

    @Test
    @Tag("219")
    void aNamespaceIsListedSorted() {
        server.call(new PutKvConfig("ns", "b", "2"));
        server.call(new PutKvConfig("ns", "a", "1"));

        Reply response = server.call(new GetKvListByNamespace("ns"));

        assertThat(response.code()).isZero();
        assertThat(HandlerFixture.text(response)).isEqualTo("{\"table\":{\"a\":\"1\",\"b\":\"2\"}}");
    }

    @Test
    @Tag("219")
    void anEmptiedNamespaceIsAnEmptyListAndAnUnknownOneIsNotFound() {
        server.call(new PutKvConfig("ns", "a", "1"));
        server.call(new DeleteKvConfig("ns", "a"));

        assertThat(HandlerFixture.text(server.call(new GetKvListByNamespace("ns"))))
                .isEqualTo("{\"table\":{}}");
        assertRefused(server.call(new GetKvListByNamespace("no")), 22, "No config item, Namespace: no");
    }

    @Test
    @Tag("219")
    void aListNeedsItsNamespace() {
        server.assertMandatory(new GetKvListByNamespace("ns"), "namespace");
    }

    private void breakDirectory() throws IOException {
        Path moved = directory.resolveSibling(directory.getFileName() + "-moved");
        Files.move(directory, moved);
        Files.writeString(directory, "in the way");
    }
}
