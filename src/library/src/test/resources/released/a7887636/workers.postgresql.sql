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
INSERT INTO public.dispatch_cluster (name, epoch, voters, secret) VALUES ('mail', 1, 'd83c2302-f473-4fad-bed2-f59c38186fa5', NULL);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'workers', 'SQL', 'V1__workers.sql', 1766945006, 'dispatch', '2027-01-04 04:00:29.969088', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'schedules and exact states', 'SQL', 'V2__schedules_and_exact_states.sql', 3040192, 'dispatch', '2027-01-04 04:00:29.969088', 0, true);
INSERT INTO public.dispatch_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fenced saves', 'SQL', 'V3__fenced_saves.sql', 1295798443, 'dispatch', '2027-01-04 04:00:29.969088', 0, true);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('jFxPip1gnuKGBtQc0umpnUhP8gXCrJlGB4HjHH4ZBmM', 'accounts', 'a0', 'first', 4952635247704);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('smIhFu3Ow-3Sx8ZXqaLqczM3ofI-QJ7A2nk7tHqgI1I', 'accounts', 'a1', 'first', 4952635247869);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('x7PoJ7Zm-3CD4-lJzsRuw4kv-Lxr34EMD3YHZ7GPF40', 'accounts', 'a2', 'first', 4952635247963);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('v0z_TxrDK5zsIZ-42TXc2lotNup-FK20UO_7Vwl0yPc', 'accounts', 'a3', 'first', 4952635248009);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('VNXVbL7iUSJgLt-5frK5i4Ef4rVXBXllGo3lrB8T0ZI', 'accounts', 'a4', 'first', 4952635248049);
INSERT INTO public.dispatch_keys (digest, kind, name, idempotency_key, expires_at) VALUES ('42ONmw1NVD5jzliwJW5qBJT2_a70UekV8_kDhi1TvhA', 'accounts', 'a5', 'first', 4952635248088);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 0, 2, -6597696540696403142);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 1, 2, -1564760074184497611);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 2, 2, -3380127850135007209);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 3, 2, 3355998923007919370);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 4, 2, -3238862760780133438);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 5, 2, -5779904228377091965);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 7, 2, -8507907389435348107);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 8, 2, -436900267069910238);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 9, 2, -155682011717124831);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 10, 2, 6494745112900722668);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 11, 2, -1616657867572150250);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 12, 2, -420046380903465311);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 15, 2, -6495366024435053521);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 16, 2, -6231780551741262538);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 17, 2, 5085137779417203143);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 18, 2, -4820283775704402965);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 19, 2, -9070641737562917250);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 20, 2, -8916841556842759100);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 21, 2, 6235922209677271080);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 22, 2, -6541688858450877382);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 24, 2, 845944658522722608);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 25, 2, -3409307788612911871);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 26, 2, -607951830556410101);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 27, 2, 2376344320790481436);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 30, 2, 3354865490917746029);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 32, 2, 6182350426987514234);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 36, 2, 3340574375210528929);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 38, 2, 626038248150195945);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 45, 2, -6867434791185533085);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 48, 2, -4145784565758749799);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 50, 2, 1208863289951930686);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 63, 2, -6794573675798966724);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 71, 2, 3157485019699339750);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 81, 2, 8054497778424494590);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 82, 2, -2403377800446131730);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 83, 2, -8179807725535857724);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 84, 2, -1114437517231170936);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 88, 2, 6196062174190002508);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 93, 2, -3996805399385736737);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 98, 2, -3500495509260475369);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 105, 2, -5617457200287980537);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 110, 2, 8263556933008986076);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 114, 2, -4453858594439765424);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 148, 2, 6777773617646907862);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 153, 2, -7864833038428332179);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 177, 2, -4023951853063865099);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 210, 2, -9115232006476203875);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 1, 2, 8681353665995223166);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 2, 2, 326598993036144597);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 3, 2, 8488532711936311775);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 4, 2, -3917267703594486499);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 5, 2, 2711414545622980210);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 6, 2, -3542816779015196881);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 7, 2, 667732277922800304);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 8, 2, 4207324272656570859);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 9, 2, 4787032741150355872);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 10, 2, 5036209274345972333);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 11, 2, 2577864652416893042);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 12, 2, 5397310829618783575);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 15, 2, 4200338175920163432);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 16, 2, 7195196492772695212);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 17, 2, 8009752313241969521);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 18, 2, -6770407465644759813);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 19, 2, -7528013099376606523);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 20, 2, 2808572837118435747);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 21, 2, -6530511119514815357);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 22, 2, -2256897196543379659);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 24, 2, -7867476818171970);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 25, 2, -4932264415796843000);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 26, 2, 668377970116501014);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 27, 2, 4032203552716530027);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 30, 2, -6471186090212913223);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 32, 2, 8990533929746517320);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 36, 2, -2318567213111144107);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 38, 2, -5956918681246206309);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 45, 2, 4764441987700437409);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 48, 2, 6399199532954342322);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 50, 2, 1911665231841505607);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 62, 2, -4364118388837289008);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 63, 2, -2155228627366323240);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 70, 2, -1060069306389594319);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 71, 2, 6032666223218500583);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 80, 2, -667358295792821829);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 81, 2, -5704659824325598961);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 82, 2, -7334774297510950864);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 83, 2, -8979868928252421923);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 84, 2, -4822580945293880645);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 88, 2, -3457446988365935778);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 93, 2, 1819062788694974581);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 98, 2, -2664886241769528810);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 105, 2, -9133854435268827316);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 110, 2, -6547774800817810809);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 114, 2, -5039380215623580702);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 134, 2, 725751564600163124);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 140, 2, -725974914705458399);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 148, 2, -5511159371035799351);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 153, 2, 9181884186201278576);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 177, 2, 5833628987221676881);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 210, 2, 1947741513831759073);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('recurring', 0, 6, 7022999887765590051);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 70, 11, 9190352251441896155);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 6, 21, 6119646657556481701);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 80, 18, -1074049739620980030);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 62, 18, -8675111284968708374);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 134, 21, -2315253144215021975);
INSERT INTO public.dispatch_marks (kind, roster, changes, hash) VALUES ('accounts', 140, 21, -7655948141886600204);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('f6023267-6976-41d5-96fe-6d28ef96c806', 'accounts', 80, 2, 'a0', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1799035248114, NULL, 1799035248204, 1, 1799035248204, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('e54f8c10-9417-4171-878d-efc06d461e2a', 'accounts', 62, 2, 'a1', 'DEAD', 'Withdrawal', '{"cents":5000}', NULL, 1799035248144, NULL, 1799035248215, 1, 1799035248215, 'MessageRejectedException: Too low');
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('b699e1fe-6802-436e-9e6b-647f5174c07f', 'accounts', 134, 2, 'a3', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799035248265, NULL, 1799035248269, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('a6c29e1e-057a-42a9-90b2-151a2686f202', 'accounts', 134, 3, 'a3', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799035248286, NULL, 1799035248287, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('0693ae66-0b7d-4ef1-a30f-c0d8dff2a7aa', 'accounts', 140, 2, 'a4', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799035248337, NULL, 1799035248342, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('4feaf8da-d440-4854-9c5e-a33328cc0a16', 'accounts', 140, 3, 'a4', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799035248365, NULL, 1799035248366, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('2291e551-d141-4cb0-9591-4fb9551b7a46', 'accounts', 6, 2, 'a5', 'WAITING', 'Deposit', '{"idempotencyKey":"second","cents":50}', 'second', 1799035248401, NULL, 1799035248402, 0, NULL, NULL);
INSERT INTO public.dispatch_messages (id, kind, roster, arrival, name, status, message_type, body, idempotency_key, sent_at, trace, due_at, failures, failing_since, failure) VALUES ('0d9a06ce-b20f-4e3c-96dd-547a7d79bb53', 'accounts', 6, 3, 'a5', 'WAITING', 'Withdrawal', '{"cents":120}', NULL, 1799035248421, NULL, 1799035248430, 0, NULL, NULL);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('recurring', 0, 'leap', '{"name":"leap"}', 1799035243134, 0, 1835395200000, NULL, 0, 1799035243134, 0, 0, NULL, NULL, NULL, NULL, NULL, -4263121821028071299, 1835395200000, 0, 0, NULL, NULL, 0, NULL, 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 70, 'a2', '{"cents":100}', 1799035247930, 0, NULL, NULL, 6, 1799035247964, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035247933	6	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 80, 'a0', '{"cents":100}', 1799035247607, 0, NULL, NULL, 37, 1799035248204, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035248152	37	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1799035247616	70	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 62, 'a1', '{"cents":100}', 1799035247856, 0, NULL, NULL, 0, 1799035248215, 0, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035248197	0	FAILED	1	localhost		Withdrawal: MessageRejectedException: Too low
1799035247857	11	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 134, 'a3', '{"cents":100}', 1799035247999, 0, NULL, NULL, 8, 1799035248224, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035247999	8	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 140, 'a4', '{"cents":100}', 1799035248042, 0, NULL, NULL, 4, 1799035248316, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035248043	4	RECEIVED	1	localhost		Deposit', 0);
INSERT INTO public.dispatch_workers (kind, roster, name, state, enlisted_at, turn, next_turn_at, last_turn_at, took_millis, version, paused, failures, failed_turn_at, failing_since, failed_at, failure, ended_at, schedule, planned_at, edit, term, exact_state, finished, cause, attempts, stamp) VALUES ('accounts', 6, 'a5', '{"cents":100}', 1799035248079, 0, NULL, NULL, 2, 1799035248385, 1, 0, NULL, NULL, NULL, NULL, NULL, 2, NULL, 0, 0, NULL, NULL, 0, '1799035248085	2	RECEIVED	1	localhost		Deposit', 0);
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
