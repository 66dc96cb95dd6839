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
INSERT INTO public.dispatch_cluster (name, epoch, voters, secret) VALUES ('mail', 1, 'c5771dfa-b44a-4221-8d82-12b0c001ede0', NULL);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'workers', 'SQL', 'V1__workers.sql', 1766945006, 'dispatch', '2027-01-03 04:02:18.877714', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'schedules and exact states', 'SQL', 'V2__schedules_and_exact_states.sql', 3040192, 'dispatch', '2027-01-03 04:02:18.877714', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fenced saves', 'SQL', 'V3__fenced_saves.sql', 1295798443, 'dispatch', '2027-01-03 04:02:18.877714', 0, true);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('jFxPip1gnuKGBtQc0umpnUhP8gXCrJlGB4HjHH4ZBmM', 'accounts', 'a0', 'first', 4952548945904);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('smIhFu3Ow-3Sx8ZXqaLqczM3ofI-QJ7A2nk7tHqgI1I', 'accounts', 'a1', 'first', 4952548945952);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('x7PoJ7Zm-3CD4-lJzsRuw4kv-Lxr34EMD3YHZ7GPF40', 'accounts', 'a2', 'first', 4952548945992);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('v0z_TxrDK5zsIZ-42TXc2lotNup-FK20UO_7Vwl0yPc', 'accounts', 'a3', 'first', 4952548946020);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('VNXVbL7iUSJgLt-5frK5i4Ef4rVXBXllGo3lrB8T0ZI', 'accounts', 'a4', 'first', 4952548946041);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('42ONmw1NVD5jzliwJW5qBJT2_a70UekV8_kDhi1TvhA', 'accounts', 'a5', 'first', 4952548946075);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 0, 2, -6429291794404473679);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 1, 2, -5417324257672387497);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 2, 2, -8501207017353797668);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 3, 2, -1887909425122918018);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 4, 2, 8238826184073801571);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 5, 2, 4462393917486999937);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 7, 2, 8519455764944319727);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 8, 2, 7714323387151836592);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 9, 2, -3656308943217250701);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 10, 2, -4962363927579953443);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 11, 2, 3186357693450752610);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 12, 2, -8032253459093109862);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 15, 2, 6855332024119543256);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 16, 2, 1108887628814659564);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 17, 2, 5496167938999827615);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 18, 2, 4214598577239066257);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 19, 2, -4373012501016450993);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 20, 2, 3415155943762655416);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 21, 2, -1124701406895309054);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 22, 2, 7261697253469399132);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 24, 2, -4596577014584194947);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 25, 2, -1826324132720365677);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 26, 2, -3014859035615356070);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 27, 2, 6424102362052043386);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 30, 2, 6240313419788166152);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 32, 2, -7850567867885573015);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 36, 2, 5373675376647076267);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 38, 2, -4531383847992499966);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 45, 2, -548017080941711173);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 48, 2, 489426078742583818);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 50, 2, -3029989508571762049);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 63, 2, -4856214416335665826);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 71, 2, -3160348907659272257);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 81, 2, 4470105803477455955);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 82, 2, 4698057958608056971);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 83, 2, 2254078377974309517);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 84, 2, 3879308886276382651);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 88, 2, 1749450899960796047);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 93, 2, 8057350760678507419);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 98, 2, -7980020303617831655);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 105, 2, -9094230651597941203);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 110, 2, 5801227373148943428);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 114, 2, 2173290533194601589);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 148, 2, 1462695895598363024);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 153, 2, 8994029714784090212);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 177, 2, 4979765100580343109);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 210, 2, 1574724000812464159);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 1, 2, -37579334051437068);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 2, 2, 693860076267338960);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 3, 2, -8501562656939532062);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 4, 2, -8869203075592236698);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 5, 2, 4086099724250830882);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 6, 2, 5223376976377549056);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 7, 2, 6439737382458785847);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 8, 2, -6381942577590692680);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 9, 2, 7711257338471666563);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 10, 2, -9010670934180550603);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 11, 2, 2027867305134307214);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 12, 2, -2448663823010286951);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 15, 2, -683904309470415226);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 16, 2, -4549606551871693744);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 17, 2, 6366639606159571934);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 18, 2, -7767046196737925882);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 19, 2, -9206064237928467076);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 20, 2, 1018586875113808332);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 21, 2, -8459258747466654226);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 22, 2, 8007300841458918947);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 24, 2, 9203577973925428083);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 25, 2, 763074682767512820);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 26, 2, 4127551435375917375);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 27, 2, 4986272765640294718);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 30, 2, 6003135344055685065);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 32, 2, -4327006401275276258);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 36, 2, 5868130904430002418);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 38, 2, 2989602035857287344);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 45, 2, -2810539467700675783);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 48, 2, 3804481826255125656);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 50, 2, -17237935793204935);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 62, 2, 7735559015202984069);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 63, 2, -6801481114672221440);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 70, 2, -8534264382831297099);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 71, 2, -3697085771885285140);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 80, 2, 250810147518348793);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 81, 2, -1885836769208111991);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 82, 2, -7400436198349355513);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 83, 2, 7886882465195736876);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 84, 2, 6639201270663212809);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 88, 2, -3576115954880313707);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 93, 2, -3318119683682611760);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 98, 2, 4209046184239870431);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 105, 2, -8590482252700028277);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 110, 2, 2364303413603560576);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 114, 2, 5388847518268307498);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 134, 2, -134426944655823427);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 140, 2, 3865540044426703211);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 148, 2, -4420433189836890957);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 153, 2, 8236487229016874787);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 177, 2, 4049515441974645768);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 210, 2, 1735956981387065586);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 0, 6, 6476857831772325686);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 70, 11, 7635083182014066355);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 6, 21, 2547598932418006590);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 80, 18, -3950498442434749876);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 62, 18, -2807295479347420139);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 134, 21, -5712112552686655134);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 140, 21, 8890806672970634033);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('abf4d11c-48e3-4846-9285-808fc9944aed', 'accounts', 80, 2, 'a0', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798948946092, NULL, 1798948946142, 1, 1798948946142, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('4302e55f-1b05-49a7-b997-062a53eccfbd', 'accounts', 62, 2, 'a1', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798948946117, NULL, 1798948946147, 1, 1798948946147, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('37b5a605-9cc4-441c-8b06-4b859b2922b9', 'accounts', 134, 2, 'a3', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798948946171, NULL, 1798948946173, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('e6ac105e-bccd-45cd-9ed9-f8d05a1b4ef8', 'accounts', 134, 3, 'a3', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798948946182, NULL, 1798948946185, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('66cc155f-e8ba-4e48-8596-b7a50bf437f6', 'accounts', 140, 2, 'a4', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798948946205, NULL, 1798948946207, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('6037d1f8-70e0-4112-8e84-770b8233549a', 'accounts', 140, 3, 'a4', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798948946216, NULL, 1798948946218, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('7ce710db-3fc2-47d2-bc6c-312ddf36cb5d', 'accounts', 6, 2, 'a5', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798948946232, NULL, 1798948946236, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('a7b4c56a-6418-4c4d-976e-6daa6cbfb7de', 'accounts', 6, 3, 'a5', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798948946242, NULL, 1798948946244, 0, NULL, NULL);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('recurring', 0, 'leap', '{"name":"leap"}', 1798948942418, 0, 1835395200000, NULL, 0, 1798948942418, 0, 0, NULL, NULL, NULL, NULL, NULL, -4263121821028071299, 1835395200000, 0, 0, NULL, NULL, 0, NULL, 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 70, 'a2', '{"cents":100}', 1798948945980, 0, NULL, NULL, 6, 1798948945993, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948945980	6	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 80, 'a0', '{"cents":100}', 1798948945882, 0, NULL, NULL, 17, 1798948946142, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948946122	17	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798948945885	13	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 62, 'a1', '{"cents":100}', 1798948945939, 0, NULL, NULL, 8, 1798948946147, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948946133	8	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798948945939	11	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 134, 'a3', '{"cents":100}', 1798948946012, 0, NULL, NULL, 6, 1798948946160, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948946013	6	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 140, 'a4', '{"cents":100}', 1798948946035, 0, NULL, NULL, 3, 1798948946192, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948946036	3	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 6, 'a5', '{"cents":100}', 1798948946067, 0, NULL, NULL, 4, 1798948946226, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798948946068	4	RECEIVED	1	localhost		Deposit', 0);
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
