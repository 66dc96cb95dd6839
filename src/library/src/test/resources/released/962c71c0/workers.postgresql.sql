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
INSERT INTO public.dispatch_cluster (name, epoch, voters, secret) VALUES ('mail', 1, '3a52dccc-c156-429c-8180-6fbb45a1a668', NULL);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'workers', 'SQL', 'V1__workers.sql', 1766945006, 'dispatch', '2027-01-01 06:38:23.128184', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'schedules and exact states', 'SQL', 'V2__schedules_and_exact_states.sql', 3040192, 'dispatch', '2027-01-01 06:38:23.128184', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fenced saves', 'SQL', 'V3__fenced_saves.sql', 1295798443, 'dispatch', '2027-01-01 06:38:23.128184', 0, true);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('jFxPip1gnuKGBtQc0umpnUhP8gXCrJlGB4HjHH4ZBmM', 'accounts', 'a0', 'first', 4952385521825);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('smIhFu3Ow-3Sx8ZXqaLqczM3ofI-QJ7A2nk7tHqgI1I', 'accounts', 'a1', 'first', 4952385521990);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('x7PoJ7Zm-3CD4-lJzsRuw4kv-Lxr34EMD3YHZ7GPF40', 'accounts', 'a2', 'first', 4952385522055);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('v0z_TxrDK5zsIZ-42TXc2lotNup-FK20UO_7Vwl0yPc', 'accounts', 'a3', 'first', 4952385522147);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('VNXVbL7iUSJgLt-5frK5i4Ef4rVXBXllGo3lrB8T0ZI', 'accounts', 'a4', 'first', 4952385522215);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('42ONmw1NVD5jzliwJW5qBJT2_a70UekV8_kDhi1TvhA', 'accounts', 'a5', 'first', 4952385522279);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 0, 2, 1001393661978433991);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 1, 2, -3088253433701754973);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 2, 2, 1360076209133285092);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 3, 2, 4443791674774056827);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 4, 2, -6875313991031440458);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 5, 2, 8632570889090996497);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 7, 2, 3081645201601727124);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 8, 2, -2819231033592569921);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 9, 2, -1581421876156139681);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 10, 2, -1817573274730357170);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 11, 2, -4144225875597211685);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 12, 2, -5315539105638076281);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 15, 2, 7546369490585303921);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 16, 2, -3576899672523984301);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 17, 2, 5842880431072232873);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 18, 2, -4584142626820654734);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 19, 2, 1470927747502456474);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 20, 2, -1071574042630174224);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 21, 2, 1823924533165096674);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 22, 2, 5922679840191833149);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 24, 2, 7992422980639133193);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 25, 2, -2173740477988551591);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 26, 2, -7596967294882001109);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 27, 2, 9050159655572315031);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 30, 2, 5315136660860511990);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 32, 2, -5188196268731550152);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 36, 2, -5781077346680681588);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 38, 2, -6778790652882523116);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 45, 2, 4745678881706530186);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 48, 2, 3834008344466459777);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 50, 2, -8387745918994989874);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 63, 2, 4021603493165019428);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 71, 2, 2786561531415926213);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 81, 2, -5686586140353772495);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 82, 2, -2443423460153560587);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 83, 2, -7933232181653936537);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 84, 2, -3356687492424120027);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 88, 2, -687582353136224938);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 93, 2, -4759328539605736639);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 98, 2, -6184877257437380147);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 105, 2, -6869847153144012862);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 110, 2, 5719467640328203688);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 114, 2, 301682572125803550);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 148, 2, -6435684453861162739);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 153, 2, -6508374339297398631);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 177, 2, -386726233524572777);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 210, 2, -2615883038196705886);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 1, 2, 8613710517866199732);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 2, 2, -245403867312002185);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 3, 2, 8075547374614807552);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 4, 2, -5862953908040406923);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 5, 2, -4699292113262082505);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 6, 2, 1307046358986528941);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 7, 2, 2581932783984883646);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 8, 2, -2582349329742914843);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 9, 2, -712774322296838663);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 10, 2, -4983922805945538462);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 11, 2, -3062284871301880926);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 12, 2, 5896195282518766687);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 15, 2, -484803093333442907);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 16, 2, -3192743218091739146);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 17, 2, -2176689197905061583);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 18, 2, -4585915963770840502);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 19, 2, -8317890480794943268);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 20, 2, -213795744458207979);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 21, 2, 8244009470636840348);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 22, 2, 1917229637845483462);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 24, 2, -865332683915047689);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 25, 2, -8240904842919957949);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 26, 2, 5972988456253704237);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 27, 2, 2619405909183631400);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 30, 2, 1479699843687461199);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 32, 2, -5222712256742185414);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 36, 2, 9018234892222223292);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 38, 2, -5230825149396264486);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 45, 2, 8977001264040754046);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 48, 2, 4589556308833910732);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 50, 2, 2341338463832780728);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 62, 2, -8461590240178117804);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 63, 2, 4577640383565189627);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 70, 2, -2535384324566143557);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 71, 2, 9211345231018343158);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 80, 2, -1003381238448187442);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 81, 2, 9045471985125481603);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 82, 2, 5536461333210336504);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 83, 2, 6563907247760728981);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 84, 2, -4502500859896072037);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 88, 2, 3328324055762822994);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 93, 2, 973255570530334211);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 98, 2, 5241212927982374959);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 105, 2, 1889915856037887416);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 110, 2, 4151362785032165964);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 114, 2, 3144246885472209240);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 134, 2, -3872224374633038519);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 140, 2, -4970830769453057924);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 148, 2, -3923324798117902628);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 153, 2, -3433063451145563580);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 177, 2, 9069486070961727160);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 210, 2, 6285661270596232799);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 0, 6, -4245337017308056840);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 70, 11, 7874902055465981559);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 6, 21, -2809597477188788989);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 80, 18, -5137594229365501717);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 62, 18, -3403980239627908263);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 134, 21, 3020241582668028902);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 140, 21, -482599739814184541);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('57fc644a-13fb-4684-98c0-2f17c4387fdc', 'accounts', 80, 2, 'a0', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798785522302, NULL, 1798785522363, 1, 1798785522363, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('17e8f992-2003-4902-914f-875a65b2e2bd', 'accounts', 62, 2, 'a1', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798785522329, NULL, 1798785522368, 1, 1798785522368, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('6e53f45d-8cd0-4f13-ac42-f8dd5f2c2bc5', 'accounts', 134, 2, 'a3', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798785522467, NULL, 1798785522469, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('cb5b170c-e73f-4fe2-a65c-8e1e8b638650', 'accounts', 134, 3, 'a3', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798785522489, NULL, 1798785522505, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('49e66fc2-4a38-4412-82f9-0f347e0c8be8', 'accounts', 140, 2, 'a4', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798785522544, NULL, 1798785522546, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('eb2fca79-5bcf-4399-bc0a-d8f9ce083edc', 'accounts', 140, 3, 'a4', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798785522557, NULL, 1798785522563, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('5d6aadb9-d612-47a2-a415-5cb9ea90261e', 'accounts', 6, 2, 'a5', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798785522583, NULL, 1798785522586, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('1b4782a5-6dd1-4049-a295-8aee9881dedd', 'accounts', 6, 3, 'a5', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798785522602, NULL, 1798785522607, 0, NULL, NULL);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('recurring', 0, 'leap', '{"name":"leap"}', 1798785517283, 0, 1835395200000, NULL, 0, 1798785517283, 0, 0, NULL, NULL, NULL, NULL, NULL, -4263121821028071299, 1835395200000, 0, 0, NULL, NULL, 0, NULL, 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 70, 'a2', '{"cents":100}', 1798785522046, 0, NULL, NULL, 6, 1798785522058, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522046	6	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 80, 'a0', '{"cents":100}', 1798785521721, 0, NULL, NULL, 31, 1798785522363, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522328	31	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798785521735	48	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 62, 'a1', '{"cents":100}', 1798785521981, 0, NULL, NULL, 4, 1798785522368, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522355	4	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798785521982	4	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 134, 'a3', '{"cents":100}', 1798785522120, 0, NULL, NULL, 18, 1798785522436, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522122	18	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 140, 'a4', '{"cents":100}', 1798785522201, 0, NULL, NULL, 11, 1798785522532, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522202	11	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 6, 'a5', '{"cents":100}', 1798785522266, 0, NULL, NULL, 11, 1798785522574, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798785522266	11	RECEIVED	1	localhost		Deposit', 0);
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
