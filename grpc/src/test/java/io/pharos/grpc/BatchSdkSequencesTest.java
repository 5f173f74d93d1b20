package io.pharos.grpc;

/** {@link SdkSequencesTest} on batch topics. */
class BatchSdkSequencesTest extends SdkSequencesTest {
    @Override
    void start(String... settings) throws Exception {
        super.start(GrpcRig.withBatchTopics(settings));
    }
}
