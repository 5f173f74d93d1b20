-- Holds an order's transaction at a stage while the table "gates" has a row for it, and fails the commit of a declined order.
CREATE TABLE gates (id TEXT, stage TEXT);
CREATE TABLE declined (id TEXT);

CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  current_order TEXT := current_setting('shop.id', true);
BEGIN
  IF TG_ARGV[0] = 'begin' THEN
    PERFORM set_config('shop.id', NEW.id, true);
  END IF;
  WHILE EXISTS (SELECT FROM gates WHERE id = current_order AND stage = TG_ARGV[0]) LOOP
    PERFORM set_config('application_name', 'held ' || current_order, true), pg_sleep(0.05);
  END LOOP;
  IF TG_ARGV[0] = 'commit' AND EXISTS (SELECT FROM declined WHERE id = current_order) THEN
    RAISE 'order % is declined', current_order;
  END IF;
  RETURN NEW;
END $$;

CREATE TRIGGER at_begin BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION pass_gate('begin');
CREATE TRIGGER when_sent BEFORE INSERT ON pharos_transactions FOR EACH ROW EXECUTE FUNCTION pass_gate('sent');
CREATE TRIGGER when_recorded AFTER INSERT ON pharos_transactions FOR EACH ROW EXECUTE FUNCTION pass_gate('recorded');
CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON orders INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass_gate('commit');
