package io.pharos.simulation.internal.network;

import io.pharos.simulation.internal.runtime.Simulator;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/**
 * Replaces the JDK's channels in the whole JVM, through the system property
 * {@code java.nio.channels.spi.SelectorProvider}. Netty then runs unchanged on the simulated network.
 */
public final class SimulatedProvider extends SelectorProvider {
    @Override
    public AbstractSelector openSelector() {
        return new SimulatedSelector(this);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
        return new ListeningChannel(this, Simulator.get().currentProcess());
    }

    @Override
    public SocketChannel openSocketChannel() {
        return new TcpChannel(this, Simulator.get().currentProcess());
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        throw new UnsupportedOperationException("the simulated network has no UDP");
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        return openDatagramChannel();
    }

    @Override
    public Pipe openPipe() {
        throw new UnsupportedOperationException("the simulated network has no pipes");
    }
}
