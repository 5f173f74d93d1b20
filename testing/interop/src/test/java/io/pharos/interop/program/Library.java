package io.pharos.interop.program;

/** The released client that a program's application uses. */
enum Library {
    JAVA_4_9_7,
    JAVA_5_5_0,
    JAVA_5_5_1,
    GRPC_JAVA,
    /** The gRPC client that Apache's Spring starter brings. */
    GRPC_JAVA_5_0_7,
    GRPC_NODE;

    boolean supports(Way way) {
        return switch (this) {
            case JAVA_4_9_7 -> !way.pops();
            case JAVA_5_5_0, JAVA_5_5_1 -> !way.isGrpc();
            case GRPC_JAVA, GRPC_JAVA_5_0_7, GRPC_NODE -> way.isGrpc();
        };
    }
}
