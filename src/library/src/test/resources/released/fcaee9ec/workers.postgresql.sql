SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.dispatch_cluster (
    name text NOT NULL,
    epoch bigint NOT NULL,
    voters text NOT NULL,
    secret text
);
CREATE TABLE public.dispatch_history (
    installed_rank integer NOT NULL,
    version character varying(50),
    description character varying(200) NOT NULL,
    type character varying(20) NOT NULL,
    script character varying(1000) NOT NULL,
    checksum integer,
    installed_by character varying(100) NOT NULL,
    installed_on timestamp without time zone DEFAULT now() NOT NULL,
    execution_time integer NOT NULL,
    success boolean NOT NULL
);
CREATE TABLE public.dispatch_instances (
    process text NOT NULL,
    cluster_name text NOT NULL,
    kinds text NOT NULL,
    host text NOT NULL,
    pid_namespace text,
    pid bigint NOT NULL,
    address text,
    port integer NOT NULL,
    started_at bigint NOT NULL,
    seen_at bigint NOT NULL
);
CREATE TABLE public.dispatch_keys (
    digest text NOT NULL COLLATE pg_catalog."C",
    kind text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    idempotency_key text NOT NULL,
    expires_at bigint NOT NULL
);
CREATE TABLE public.dispatch_marks (
    kind text NOT NULL COLLATE pg_catalog."C",
    roster integer NOT NULL,
    changes bigint NOT NULL,
    hash bigint NOT NULL
);
CREATE TABLE public.dispatch_messages (
    id text NOT NULL COLLATE pg_catalog."C",
    kind text NOT NULL COLLATE pg_catalog."C",
    roster integer NOT NULL,
    arrival bigint NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    status text NOT NULL,
    message_type text NOT NULL,
    body text NOT NULL,
    idempotency_key text,
    sent_at bigint NOT NULL,
    trace text,
    due_at bigint NOT NULL,
    failures integer NOT NULL,
    failing_since bigint,
    failure text
);
CREATE TABLE public.dispatch_outbox (
    id bigint NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C",
    roster integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    operation text NOT NULL,
    created_at bigint NOT NULL,
    state text,
    next_turn_at bigint NOT NULL,
    schedule bigint NOT NULL,
    trace text
);
ALTER TABLE public.dispatch_outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.dispatch_outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.dispatch_views (
    process text NOT NULL,
    epoch bigint NOT NULL,
    members text NOT NULL
);
CREATE TABLE public.dispatch_workers (
    kind text NOT NULL COLLATE pg_catalog."C",
    roster integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    state text NOT NULL,
    enlisted_at bigint NOT NULL,
    turn integer NOT NULL,
    next_turn_at bigint,
    last_turn_at bigint,
    took_millis integer NOT NULL,
    version bigint NOT NULL,
    paused integer NOT NULL,
    failures integer NOT NULL,
    failed_turn_at bigint,
    failing_since bigint,
    failed_at bigint,
    failure text,
    ended_at bigint,
    schedule bigint DEFAULT 0 NOT NULL,
    planned_at bigint,
    edit integer DEFAULT 0 NOT NULL,
    term bigint DEFAULT 0 NOT NULL,
    exact_state text,
    finished integer,
    cause bigint DEFAULT 0 NOT NULL,
    attempts text,
    stamp bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='70');
INSERT INTO public.dispatch_cluster (name, epoch, voters, secret) VALUES ('mail', 1, '96ec5854-c5b3-4c63-b8bb-c1736e776948', NULL);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'workers', 'SQL', 'V1__workers.sql', 1766945006, 'dispatch', '2027-01-05 11:33:14.328862', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'schedules and exact states', 'SQL', 'V2__schedules_and_exact_states.sql', 3040192, 'dispatch', '2027-01-05 11:33:14.328862', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fenced saves', 'SQL', 'V3__fenced_saves.sql', 1295798443, 'dispatch', '2027-01-05 11:33:14.328862', 0, true);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('jFxPip1gnuKGBtQc0umpnUhP8gXCrJlGB4HjHH4ZBmM', 'accounts', 'a0', 'first', 4952748801099);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('smIhFu3Ow-3Sx8ZXqaLqczM3ofI-QJ7A2nk7tHqgI1I', 'accounts', 'a1', 'first', 4952748801173);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('x7PoJ7Zm-3CD4-lJzsRuw4kv-Lxr34EMD3YHZ7GPF40', 'accounts', 'a2', 'first', 4952748801210);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('v0z_TxrDK5zsIZ-42TXc2lotNup-FK20UO_7Vwl0yPc', 'accounts', 'a3', 'first', 4952748801240);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('VNXVbL7iUSJgLt-5frK5i4Ef4rVXBXllGo3lrB8T0ZI', 'accounts', 'a4', 'first', 4952748801275);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('42ONmw1NVD5jzliwJW5qBJT2_a70UekV8_kDhi1TvhA', 'accounts', 'a5', 'first', 4952748801302);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 0, 2, 8835388365207486780);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 1, 2, 1625757681297484735);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 2, 2, -4222787129152888389);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 3, 2, 6552616749426787701);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 4, 2, -9212495359116997244);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 5, 2, -8696089775557266392);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 7, 2, 6398922512304057177);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 8, 2, -5439494440026801305);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 9, 2, 7301699843252425569);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 10, 2, 5558167827723257988);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 11, 2, 7196739303953636209);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 12, 2, -4406418021548686447);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 15, 2, -4163477693934448849);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 16, 2, 4629438095412164563);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 17, 2, -4097445563891889215);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 18, 2, -4630417291541120092);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 19, 2, 8221352475399487138);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 20, 2, -2994387299714959302);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 21, 2, 7360754285390995502);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 22, 2, -5193615154994492639);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 24, 2, -1390068693356030007);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 25, 2, -4543488041548073191);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 26, 2, -13531629101074407);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 27, 2, 8433638723186747940);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 30, 2, 1109284946142167761);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 32, 2, -8303486137491661888);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 36, 2, -6614730740962992524);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 38, 2, 6174178835301951340);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 45, 2, 3370202213561604371);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 48, 2, -3558411775034039855);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 50, 2, 5743991295116587);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 63, 2, -2004496718021162282);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 71, 2, 643693181875678343);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 81, 2, 7753956676635052691);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 82, 2, -2220557304566625127);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 83, 2, 5084516084499501197);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 84, 2, 8778709360486410968);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 88, 2, -8480871914590516718);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 93, 2, -5488463650172374045);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 98, 2, -2251446551193743797);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 105, 2, -2649605810427718641);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 110, 2, -2605453143618329147);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 114, 2, 615301383813019446);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 148, 2, 7878466111372177117);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 153, 2, -4400814506741907722);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 177, 2, 2205395301893129635);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 210, 2, 7248113955063153757);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 1, 2, 3725270371300815816);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 2, 2, -9048773835179820864);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 3, 2, -693208331067736618);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 4, 2, 8307749015022228563);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 5, 2, -527340471493284156);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 6, 2, 8997601994076284293);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 7, 2, -3349236251044066804);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 8, 2, -7122139131994098715);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 9, 2, 1019430235410482224);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 10, 2, -2291706581942012457);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 11, 2, 7567740078356602070);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 12, 2, 7773769591390899097);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 15, 2, 6943961373195611213);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 16, 2, -8035327108459376044);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 17, 2, 5791079101121390212);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 18, 2, 5160731762618705397);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 19, 2, -8847102350577380095);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 20, 2, 33332533134593802);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 21, 2, 4675680947360230470);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 22, 2, -4869579585701261599);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 24, 2, -1451506567253010880);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 25, 2, -389630743126379937);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 26, 2, 497986940200333634);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 27, 2, 1827845581646174309);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 30, 2, 4540396045928075294);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 32, 2, 6474289716868460685);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 36, 2, -7477942263965168612);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 38, 2, -4007918813102987590);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 45, 2, 2999458499222818742);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 48, 2, -1564947712608371981);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 50, 2, 2299678533818745949);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 62, 2, 1953490153152208732);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 63, 2, -946399576660446025);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 70, 2, -1223757848201510377);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 71, 2, 8954934436338874999);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 80, 2, 6608165787637503577);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 81, 2, -7263715877689620231);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 82, 2, 5096873094265788813);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 83, 2, -1618537047879550914);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 84, 2, -7741334261881518559);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 88, 2, 6365176593524915266);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 93, 2, -3653023445651294683);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 98, 2, -5935758336324440013);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 105, 2, -2087453559743662717);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 110, 2, -6278393155826842976);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 114, 2, -602983504659398877);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 134, 2, -5456701621456327717);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 140, 2, 1284783885674932144);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 148, 2, -4296280101529059818);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 153, 2, 8817996509673167259);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 177, 2, 8958594190131448562);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 210, 2, -8913404285081593979);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 0, 6, 3476417470540108686);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 70, 11, 4515320399129025772);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 6, 21, 5322097321461171111);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 62, 18, 2599266902528708564);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 80, 18, 5868784175788224072);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 134, 21, 1625312929237545801);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 140, 21, -3404065018062915865);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('eda9e94e-77e2-45de-934b-105b69f8f64a', 'accounts', 62, 2, 'a1', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1799148801331, NULL, 1799148801348, 1, 1799148801348, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('f5e93fe6-6ac0-4323-89fd-8095422e95fb', 'accounts', 80, 2, 'a0', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1799148801313, NULL, 1799148801351, 1, 1799148801351, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('1d0354f6-537f-4230-a9a9-1940b8a8e723', 'accounts', 134, 2, 'a3', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799148801384, NULL, 1799148801391, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('0ac07e3a-c802-4a87-ab30-f177461f456f', 'accounts', 134, 3, 'a3', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799148801404, NULL, 1799148801405, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('f68b3719-310b-4b66-9604-625020303ae5', 'accounts', 140, 2, 'a4', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799148801418, NULL, 1799148801420, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('165acd4e-2802-428f-9ba1-afc93817c011', 'accounts', 140, 3, 'a4', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799148801425, NULL, 1799148801426, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('9b0a9913-fbff-4082-95d5-09e2a45d4a22', 'accounts', 6, 2, 'a5', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799148801452, NULL, 1799148801453, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('28602b96-af3b-4da6-b61c-e00c3a6349c8', 'accounts', 6, 3, 'a5', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799148801464, NULL, 1799148801470, 0, NULL, NULL);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('recurring', 0, 'leap', '{"name":"leap"}', 1799148797598, 0, 1835395200000, NULL, 0, 1799148797598, 0, 0, NULL, NULL, NULL, NULL, NULL, -4263121821028071299, 1835395200000, 0, 0, NULL, NULL, 0, NULL, 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 70, 'a2', '{"cents":100}', 1799148801201, 0, NULL, NULL, 3, 1799148801210, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801201	3	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 62, 'a1', '{"cents":100}', 1799148801167, 0, NULL, NULL, 0, 1799148801348, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801345	0	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1799148801167	4	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 80, 'a0', '{"cents":100}', 1799148801055, 0, NULL, NULL, 11, 1799148801351, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801333	11	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1799148801057	30	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 134, 'a3', '{"cents":100}', 1799148801229, 0, NULL, NULL, 3, 1799148801357, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801230	3	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 140, 'a4', '{"cents":100}', 1799148801261, 0, NULL, NULL, 10, 1799148801410, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801261	10	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 6, 'a5', '{"cents":100}', 1799148801298, 0, NULL, NULL, 5, 1799148801434, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799148801298	5	RECEIVED	1	localhost		Deposit', 0);
SELECT pg_catalog.setval('public.dispatch_outbox_id_seq', 1, false);
ALTER TABLE ONLY public.dispatch_cluster
    ADD CONSTRAINT dispatch_cluster_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.dispatch_history
    ADD CONSTRAINT dispatch_history_pkey PRIMARY KEY (installed_rank);
ALTER TABLE ONLY public.dispatch_instances
    ADD CONSTRAINT dispatch_instances_pkey PRIMARY KEY (process);
ALTER TABLE ONLY public.dispatch_keys
    ADD CONSTRAINT dispatch_keys_pkey PRIMARY KEY (digest, kind);
ALTER TABLE ONLY public.dispatch_marks
    ADD CONSTRAINT dispatch_marks_pkey PRIMARY KEY (kind, roster);
ALTER TABLE ONLY public.dispatch_messages
    ADD CONSTRAINT dispatch_messages_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.dispatch_outbox
    ADD CONSTRAINT dispatch_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.dispatch_views
    ADD CONSTRAINT dispatch_views_pkey PRIMARY KEY (process);
ALTER TABLE ONLY public.dispatch_workers
    ADD CONSTRAINT dispatch_workers_pkey PRIMARY KEY (kind, roster, name);
CREATE INDEX dispatch_keys_expiry ON public.dispatch_keys USING btree (expires_at);
CREATE INDEX dispatch_messages_roster ON public.dispatch_messages USING btree (kind, roster, arrival);
CREATE INDEX dispatch_outbox_name ON public.dispatch_outbox USING btree (name, kind, id);
CREATE INDEX dispatch_workers_ended ON public.dispatch_workers USING btree (kind, ended_at, name) WHERE (ended_at IS NOT NULL);
