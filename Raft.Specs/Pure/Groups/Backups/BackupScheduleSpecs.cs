using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Backups;

/// <summary>Three schedules with wrong clocks, through seeded elections, restarts, lost answers and failures.</summary>
public sealed class BackupScheduleSpecs
{
    private const int Every = 100, Round = 5;

    private static IEnumerable<int> Seeds => Enumerable.Range(0, 40);

    [Fact]
    public void Elections_and_restarts_neither_add_nor_skip_a_backup() => Assert.All(Seeds, seed =>
    {
        var hosts = new Hosts(seed);

        hosts.Run(30 * Every);

        Assert.InRange(hosts.Good.Count, 28, 31);
        Assert.All(hosts.Good.Zip(hosts.Good.Skip(1), (a, b) => b - a), gap => Assert.InRange(gap, Every, Every + 20));
        Assert.Empty(hosts.Problems);
    });

    [Fact]
    public void Every_member_notices_that_backups_have_stopped_and_that_they_work_again() => Assert.All(Seeds, seed =>
    {
        var hosts = new Hosts(seed) { LostShare = 0.3 };
        hosts.Run(5 * Every);

        (hosts.IsBroken, hosts.Restarts) = (true, false);
        hosts.Run(2 * Every);
        Assert.Equal(3, hosts.Problems.Count(code => code == ProblemCode.BackupOverdue));
        Assert.Contains(ProblemCode.BackupFailing, hosts.Problems);

        (hosts.IsBroken, hosts.LostShare) = (false, 0);
        hosts.Run(2 * Every);
        Assert.Empty(hosts.Problems);
    });

    [Fact]
    public void A_follower_writes_if_its_leader_has_no_schedule_but_not_if_the_leader_is_silent()
    {
        var schedule = new BackupSchedule(new("a"), Seconds(Every)) { CanWrite = true };

        Assert.False(schedule.TryBegin(default, 1, leader: new("b")));
        schedule.Hear(new("b"), null);
        Assert.True(schedule.TryBegin(default, 1, leader: new("b")));
    }

    [Fact]
    public void Members_that_start_together_write_one_backup() => Assert.All(Seeds, seed =>
    {
        var random = new Random(seed);
        var hosts = "abc".Select(name => new NodeId($"{name}")).ToDictionary(
            name => name, name => (Schedule: new BackupSchedule(name, Seconds(Every)), AbleAt: random.Next(5, 25)));
        var begun = 0;

        for (var now = 0; now < Every / 2; now++)
        {
            foreach (var (name, (own, ableAt)) in hosts.Where(host => (now - host.Value.AbleAt) % Round == 0))
            {
                own.CanWrite = now >= ableAt;
                begun += own.CanWrite && own.TryBegin(Seconds(now), 1, leader: new("c")) ? 1 : 0;
                own.BeginRound(Seconds(now));
                foreach (var (other, (theirs, _)) in hosts.Where(host => host.Key != name))
                    own.Hear(other, theirs.Report(Seconds(now)));
            }
        }

        Assert.Equal(1, begun);
    });

    [Fact]
    public void The_pauses_after_failures_grow_up_to_the_interval()
    {
        var schedule = new BackupSchedule(new("a"), Seconds(Every));
        List<int> tries = [];

        foreach (var now in Enumerable.Range(0, 400).Where(now => schedule.TryBegin(Seconds(now), 1, new("a"))))
        {
            tries.Add(now);
            schedule.Failed(Seconds(now), "full");
        }

        Assert.Equal([0, 5, 15, 35, 75, 155, 255, 355], tries);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_backup_that_hangs_names_its_node_and_another_one_writes(string leader)
    {
        var hung = new BackupSchedule(new("a"), Seconds(Every)) { CanWrite = true };
        var other = new BackupSchedule(new("b"), Seconds(Every)) { CanWrite = true };
        Assert.True(hung.TryBegin(default, 1, new("a")));

        var begun = Enumerable.Range(0, Every).FirstOrDefault(now =>
        {
            other.BeginRound(Seconds(now));
            other.Hear(new("a"), hung.Report(Seconds(now)));
            return other.TryBegin(Seconds(now), 2, new(leader));
        });

        Assert.Equal((Every / 2) + 1, begun);
        Assert.Equal(new NodeId("a"), Assert.Single(hung.Symptoms(Seconds(begun))).Member);
    }

    [Fact]
    public void Backups_that_cannot_be_deleted_are_a_problem_until_the_next_one()
    {
        var schedule = new BackupSchedule(new("a"), Seconds(Every));
        schedule.TryBegin(default, 1, new("a"));

        schedule.Succeeded(Seconds(1), undeleted: "access denied");
        Assert.Equal("access denied", Assert.Single(schedule.Symptoms(Seconds(1))).Detail);

        schedule.Learn(2, Seconds(Every));
        Assert.Empty(schedule.Symptoms(Seconds(Every)));
    }

    [Fact]
    public void Nothing_is_overdue_before_the_group_has_served() =>
        Assert.Empty(new BackupSchedule(new("a"), Seconds(Every)).Symptoms(TimeSpan.FromDays(9)));

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    private sealed class Hosts(int seed)
    {
        private static readonly NodeId[] Names = [new("a"), new("b"), new("c")];

        private readonly Random _random = new(seed);
        private readonly Dictionary<NodeId, BackupSchedule> _all = Names.ToDictionary(name => name, Start);
        private readonly Dictionary<NodeId, (int Began, int Ends)> _writing = [];
        private NodeId _leader = Names[0];
        private int _now;

        public List<int> Good { get; } = [];

        public bool IsBroken { get; set; }

        public bool Restarts { get; set; } = true;

        public double LostShare { get; set; }

        public IEnumerable<ProblemCode> Problems =>
            _all.Values.SelectMany(one => one.Symptoms(Seconds(_now))).Select(symptom => symptom.Code);

        public void Run(int seconds)
        {
            for (var end = _now + seconds; _now < end;)
            {
                if (_random.Next(4) == 0)
                    _leader = Names[_random.Next(3)];
                var one = Names[_random.Next(3)];
                if (Restarts && _random.Next(10) == 0 && !_writing.ContainsKey(one))
                    _all[one] = Start(one);
                Array.ForEach(Names, Finish);
                Array.ForEach(Names, Ask);
                _now += Round;
                Array.ForEach(Names, Decide);
            }
        }

        private static BackupSchedule Start(NodeId name) => new(name, Seconds(Every)) { CanWrite = true };

        private void Finish(NodeId name)
        {
            if (!_writing.TryGetValue(name, out var work) || work.Ends > _now)
                return;
            _writing.Remove(name);
            if (IsBroken)
            {
                _all[name].Failed(Seconds(_now), "full");
                return;
            }

            _all[name].Succeeded(Seconds(_now));
            Good.Add(work.Began);
        }

        private void Ask(NodeId name)
        {
            _all[name].Serves(Seconds(_now));
            _all[name].BeginRound(Seconds(_now));
            foreach (var other in Names.Where(other => other != name && _random.NextDouble() >= LostShare))
                _all[name].Hear(other, _all[other].Report(Seconds(_now)));
        }

        private void Decide(NodeId name)
        {
            if (_all[name].Report(Seconds(_now)) is { LastUnixMs: > 0 } known)
                Assert.True(known.AgeMs >= 1000L * (_now - Good.Max()), "a member believes in a backup that never was");
            if (_all[name].TryBegin(Seconds(_now), unixMs: _random.Next(), _leader))
                _writing[name] = (_now, _now + _random.Next(30));
        }
    }
}
