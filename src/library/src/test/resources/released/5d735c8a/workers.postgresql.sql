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
INSERT INTO public.dispatch_cluster (name, epoch, voters, secret) VALUES ('mail', 1, '52cf6ec2-2e0a-4fcd-bd55-0b528b97f7cb', NULL);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'workers', 'SQL', 'V1__workers.sql', 1766945006, 'dispatch', '2027-01-02 05:02:19.151111', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'schedules and exact states', 'SQL', 'V2__schedules_and_exact_states.sql', 3040192, 'dispatch', '2027-01-02 05:02:19.151111', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fenced saves', 'SQL', 'V3__fenced_saves.sql', 1295798443, 'dispatch', '2027-01-02 05:02:19.151111', 0, true);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('jFxPip1gnuKGBtQc0umpnUhP8gXCrJlGB4HjHH4ZBmM', 'accounts', 'a0', 'first', 4952466149792);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('smIhFu3Ow-3Sx8ZXqaLqczM3ofI-QJ7A2nk7tHqgI1I', 'accounts', 'a1', 'first', 4952466149891);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('x7PoJ7Zm-3CD4-lJzsRuw4kv-Lxr34EMD3YHZ7GPF40', 'accounts', 'a2', 'first', 4952466149953);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('v0z_TxrDK5zsIZ-42TXc2lotNup-FK20UO_7Vwl0yPc', 'accounts', 'a3', 'first', 4952466149998);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('VNXVbL7iUSJgLt-5frK5i4Ef4rVXBXllGo3lrB8T0ZI', 'accounts', 'a4', 'first', 4952466150031);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('42ONmw1NVD5jzliwJW5qBJT2_a70UekV8_kDhi1TvhA', 'accounts', 'a5', 'first', 4952466150081);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 0, 2, -7244110888349360222);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 1, 2, 6810458800003444375);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 2, 2, -5193330957574057947);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 3, 2, -8973812844860011669);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 4, 2, 540080576430058053);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 5, 2, -58291107591826399);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 7, 2, 6481097660703841900);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 8, 2, 4649861084880672797);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 9, 2, 2316030528939703271);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 10, 2, -7223056846194913013);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 11, 2, 1729077521046324547);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 12, 2, -4969508762031144960);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 15, 2, -5103878316812224194);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 16, 2, -5684897834917723008);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 17, 2, -6181532095871077179);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 18, 2, 8656038154988043484);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 19, 2, 6259757700430037754);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 20, 2, -4363783930131297105);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 21, 2, 5654376229033125558);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 22, 2, 4956279524033765389);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 24, 2, 1757954215982690928);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 25, 2, 1635731071155538498);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 26, 2, -3497229844076248447);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 27, 2, 7753568784715895364);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 30, 2, 3782545354736236170);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 32, 2, 2327859652185437445);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 36, 2, -7613791544022269054);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 38, 2, 6245287252116406855);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 45, 2, 885920611008603252);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 48, 2, -1467657081593721018);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 50, 2, 2636155595017039099);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 63, 2, -2405201545608146046);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 71, 2, 5017778195827966448);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 81, 2, -6120195807404453321);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 82, 2, -4845435863367057629);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 83, 2, 2110259809123492734);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 84, 2, 4138410090698899945);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 88, 2, 223322406199233774);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 93, 2, -4684333543609063516);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 98, 2, -4509122964041698337);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 105, 2, 6933907298043906592);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 110, 2, 7509470801244506044);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 114, 2, 316683916903193741);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 148, 2, 1172303363260014065);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 153, 2, -5386992371201190338);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 177, 2, -7304518313644816370);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 210, 2, -2926045600469228351);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 1, 2, -4783169863298849134);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 2, 2, -5577543588777074463);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 3, 2, 3417017127215293772);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 4, 2, -3860238789068278928);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 5, 2, 1344317873182345548);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 6, 2, 430933148425140306);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 7, 2, -8970527820133048896);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 8, 2, -1032972216755794681);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 9, 2, -9119854621945561551);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 10, 2, -8817946459815784106);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 11, 2, 6481953353941968275);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 12, 2, -5269644001406271334);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 15, 2, -1914682662297295127);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 16, 2, 7542879732085910028);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 17, 2, 7921917592830469048);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 18, 2, 2591055029125760767);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 19, 2, -3730683699772481442);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 20, 2, -8767173450796034264);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 21, 2, 771768055127713134);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 22, 2, -1708864334510445843);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 24, 2, -2412465965704474015);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 25, 2, -4381537897213242015);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 26, 2, 4632002869586291598);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 27, 2, -2425022817540632904);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 30, 2, 6302100940540830182);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 32, 2, 2322364828905862028);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 36, 2, 7516821558985330415);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 38, 2, -8009042658119562195);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 45, 2, -7774324807666879401);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 48, 2, -894877380936873262);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 50, 2, 200005344707826271);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 62, 2, -6398796687842550866);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 63, 2, 8088783427879184340);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 70, 2, 8175661446221795780);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 71, 2, -9111207536632867195);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 80, 2, -2078424911350821492);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 81, 2, 8895217826667198975);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 82, 2, 7091162614280093143);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 83, 2, 740135355648477354);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 84, 2, -5246136259828666068);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 88, 2, -1086371210988129967);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 93, 2, 2187107079126506175);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 98, 2, -3035214190706424910);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 105, 2, 5197837571883137102);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 110, 2, -6758789643421508393);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 114, 2, 4637756735293597146);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 134, 2, 8063781022810103678);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 140, 2, -5390506328665263895);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 148, 2, 5744888686606993335);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 153, 2, -6447206408236506360);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 177, 2, -7703711640061857677);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 210, 2, -3427708308209928036);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 0, 6, 9090292367734666606);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 70, 11, -1994565125255972381);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 6, 21, 6104702687423455448);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 80, 18, -6442757673145361663);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 62, 18, -9119034394507473018);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 134, 21, 4229393711883199800);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 140, 21, -1877035517839402920);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('0d8bfc6f-08c0-4cf1-b5fe-402bd7b5cbcf', 'accounts', 80, 2, 'a0', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798866150102, NULL, 1798866150145, 1, 1798866150145, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('4dc10634-e9ed-42be-9e18-b2ac9f63559e', 'accounts', 62, 2, 'a1', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1798866150126, NULL, 1798866150176, 1, 1798866150176, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('6c9ea7ff-9df1-459d-8046-f7ce46d54542', 'accounts', 134, 2, 'a3', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798866150225, NULL, 1798866150230, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('09210066-25fc-4aa1-97a6-cc91a676f7a3', 'accounts', 134, 3, 'a3', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798866150239, NULL, 1798866150242, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('460cc0b9-4e5b-46d0-aeab-15cdaf55e349', 'accounts', 140, 2, 'a4', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798866150270, NULL, 1798866150274, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('1430ab1a-05e9-475a-9622-37c6ea6b8f00', 'accounts', 140, 3, 'a4', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798866150285, NULL, 1798866150286, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('d607e43d-1808-4206-a8d7-9ab0be353e13', 'accounts', 6, 2, 'a5', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1798866150328, NULL, 1798866150329, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('436db457-8093-45e9-83ce-0da1019ca5ad', 'accounts', 6, 3, 'a5', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1798866150350, NULL, 1798866150354, 0, NULL, NULL);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('recurring', 0, 'leap', '{"name":"leap"}', 1798866145973, 0, 1835395200000, NULL, 0, 1798866145973, 0, 0, NULL, NULL, NULL, NULL, NULL, -4263121821028071299, 1835395200000, 0, 0, NULL, NULL, 0, NULL, 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 70, 'a2', '{"cents":100}', 1798866149950, 0, NULL, NULL, 2, 1798866149953, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866149950	2	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 80, 'a0', '{"cents":100}', 1798866149738, 0, NULL, NULL, 3, 1798866150145, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866150127	3	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798866149742	29	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 62, 'a1', '{"cents":100}', 1798866149873, 0, NULL, NULL, 1, 1798866150176, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866150172	1	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1798866149873	6	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 134, 'a3', '{"cents":100}', 1798866149995, 0, NULL, NULL, 2, 1798866150215, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866149995	2	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 140, 'a4', '{"cents":100}', 1798866150025, 0, NULL, NULL, 4, 1798866150259, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866150025	4	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 6, 'a5', '{"cents":100}', 1798866150079, 0, NULL, NULL, 1, 1798866150301, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1798866150079	1	RECEIVED	1	localhost		Deposit', 0);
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
