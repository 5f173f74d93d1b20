package io.pharos.simulation.scenario;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One line of a scenario: a verb and its arguments, separated by spaces. */
public record Step(Verb verb, List<String> arguments) {
    /** The commands that stop the writes of a group without a drain, and those that let them resume. */
    public static final Map<String, String> WRITE_STOPS = Map.of(
            "fence set %s", "fence lift %s",
            "config set brokerPermission=4 --broker %s", "config set brokerPermission=6 --broker %s",
            "mqadmin wipeWritePerm -b %s", "mqadmin addWritePerm -b %s",
            "mqadmin updateBrokerConfig -b %s -k brokerPermission -v 4",
                    "mqadmin updateBrokerConfig -b %s -k brokerPermission -v 6");

    /** A target is a server such as {@code nameserver2} or {@code a-1}, a whole group such as {@code a}, {@code a-master}, or its first slave {@code a-slave}. */
    public enum Verb {
        /** {@code nameservers COUNT}. */
        NAMESERVERS,
        /**
         * {@code group NAME single|slaved|elected [spare|sync]}. A spare group starts before {@code broker add} names it. With
         * {@code sync}, a fixed master needs its slave for each send.
         */
        GROUP,
        /** {@code skew TARGET SECONDS}: how far the wall clock is ahead, from the start. */
        SKEW,
        /** {@code disk GROUP MILLISECONDS}: how long a flush takes at most, instead of one millisecond. */
        DISK,
        /** {@code set GROUP KEY=VALUE...}: settings of a group's brokers. */
        SET,
        /** {@code limit command|delay SECONDS}: no command may take longer, or no message may wait longer for a consumer. */
        LIMIT,
        /**
         * {@code start CLIENT [shared|failing [levels]]}. A client such as {@code go-keyed-2} is another instance of {@code go-keyed}. A
         * producer has keys of its own, or with {@code shared} takes turns on those of the first. If a group's first consumer
         * is {@code failing}, its listeners fail and hang on some messages. With {@code levels}, a group without order has no backoff of its own.
         */
        START,
        /** {@code stop CLIENT}. */
        STOP,
        /** {@code crash CLIENT SECONDS}: kills an application, and starts it again after that time. */
        CRASH,
        /** {@code hang CLIENT SECONDS}: freezes a consumer. */
        HANG,
        /** {@code replay CLIENT}: stops a consumer, resets its group to the oldest message, and starts it. */
        REPLAY,
        /** {@code wait SECONDS}. */
        WAIT,
        /** {@code run COMMAND}: runs a command of {@code pharos} to its end, or one that begins with {@code mqadmin}. */
        RUN,
        /** {@code spawn COMMAND}: the same beside the following steps. */
        SPAWN,
        /**
         * {@code at COUNT EVENT STEP}: takes a step inside the next command. The event is {@code request}, or the first word
         * of a line in the servers' audit log, such as {@code fence} or {@code slots}.
         */
        AT,
        /** {@code interrupt}: kills the running commands. */
        INTERRUPT,
        /** {@code retry}: repeats the commands that were interrupted or have failed. */
        RETRY,
        /** {@code kill TARGET SECONDS}: starts the servers again after that time. The scenario goes on meanwhile. */
        KILL,
        /** {@code freeze TARGET SECONDS}. */
        FREEZE,
        /** {@code unplug TARGET SECONDS}: as {@code kill}, but the disks may lose what was not flushed. */
        UNPLUG,
        /** {@code fill TARGET SECONDS [all]}: fills the disks to 98 %, or to the last byte. */
        FILL,
        /** {@code break TARGET SECONDS}: the disks return errors. After the repair, the servers are restarted. */
        BREAK,
        /** {@code isolate TARGET SECONDS}: cuts the machines off from all others. */
        ISOLATE,
        /** {@code cut TARGET SECONDS OTHER}: cuts only the links between two targets. */
        CUT,
        /** {@code slow TARGET SECONDS}: delays packets by up to two seconds. */
        SLOW,
        /** {@code reset TARGET SECONDS}: resets all connections, once. */
        RESET,
        /** {@code wipe TARGET SECONDS}: as {@code kill}, but the servers return with empty directories. */
        WIPE,
        /** {@code jump GROUP SECONDS}: moves the wall clocks of its brokers, back if negative. */
        JUMP,
        /** {@code snapshot TARGET}: copies the directories. */
        SNAPSHOT,
        /** {@code restore TARGET SECONDS}: as {@code kill}, but the servers return with their last snapshots. */
        RESTORE,
        /** {@code copy TARGET SECONDS}: runs a copy of a broker's directory and settings on another machine. */
        COPY,
        /** {@code staging TARGET SECONDS}: the same as a master, after the copy has had destructive changes under another name server. */
        STAGING,
        /** {@code powercut SECONDS}: unplugs all servers, and starts the name servers so much later than the brokers. */
        POWERCUT,
        /**
         * {@code relocate SECONDS}: moves a cluster with fixed roles to new addresses and a new name server, and restarts the
         * applications. The masters start so much later than the slaves.
         */
        RELOCATE;

        /** Whether it describes the cluster, and so applies before the first step. */
        public boolean isSetup() {
            return List.of(NAMESERVERS, GROUP, SKEW, DISK, SET, LIMIT).contains(this);
        }
    }

    public static Step parse(String line) {
        List<String> words = List.of(line.strip().split(" +", -1));
        return new Step(Verb.valueOf(words.get(0).toUpperCase(Locale.ROOT)), words.subList(1, words.size()));
    }

    public String word(int index) {
        return arguments.get(index);
    }

    public int number(int index) {
        return Integer.parseInt(word(index));
    }

    /** The arguments from this one on. */
    public String rest(int index) {
        return String.join(" ", arguments.subList(index, arguments.size()));
    }

    @Override
    public String toString() {
        return (verb.name().toLowerCase(Locale.ROOT) + " " + rest(0)).strip();
    }
}
