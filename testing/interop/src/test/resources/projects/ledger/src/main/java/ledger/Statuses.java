package ledger;

import io.pharos.client.message.Message;
import io.pharos.spring.PharosTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Changes the status of a parcel, and sends it with the parcel as the key. */
@Service
class Statuses {
    private final PharosTemplate pharos;
    private final Parcels.Store parcels;

    Statuses(PharosTemplate pharos, Parcels.Store parcels) {
        this.pharos = pharos;
        this.parcels = parcels;
    }

    @Transactional
    public void change(String id, String status) {
        parcels.update(id, status);
        pharos.sendInTransaction(Message.of("statuses", status).withOrderingKey(id));
    }
}
