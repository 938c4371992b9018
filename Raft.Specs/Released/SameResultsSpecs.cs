using System.Reflection;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Released;

/// <summary>
/// The state machine of the program, of 0.1.0 and of today, gets the same log. At the levels that both know, each
/// result and each image must have the same bytes, or the replicas of an upgrade would diverge.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.Nightly)]
public sealed class SameResultsSpecs
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_commands_with_quotas_and_shared_leases_have_the_same_results(int level)
    {
        var old = ReleasedMachine.Load(await Release.Of("0.1.0").Program());
        for (var seed = 0; seed < 150; seed++)
        {
            using var both = new BothVersions(old, level, $"seed {seed}");
            var random = new Random(seed);
            var requests = new RandomRequests(random, () => both.Keys.Revision, isExtended: false)
            {
                OtherLease = () => (both.Index - random.Next(6)) * 128,
            };
            both.Apply(new KeyValueCommand.EndLeases());
            if (seed % 2 == 0)
                both.Apply(UserJson.Encode(new UserCommand.SetQuota(seed % 4 == 0 ? "" : "a", 12)));
            for (var step = 0; step < 300; step++)
            {
                both.ClockMs += random.Next(40) == 0 ? 400_000 : random.Next(300);
                both.Term += random.Next(30) == 0 ? 1 : 0;
                both.Apply(requests.Command());
            }

            both.AssertSameImage();
        }
    }

    [Fact]
    public async Task Large_results_are_cut_in_the_same_place_and_a_dropped_one_has_the_same_checksum()
    {
        using var both = new BothVersions(ReleasedMachine.Load(await Release.Of("0.1.0").Program()), 3, "large");
        both.Apply(new KeyValueCommand.Grant(7, 1000));
        for (var key = 0; key < 170; key++)
            both.Run(Put($"{(key < 20 ? "a" : "b")}{key}", MiB) with { Lease = 7 });

        both.Run(Read("a"));
        both.Run(Read("a"), Put("c"), Read("b"), Read(""));
        both.Apply(new KeyValueCommand.Revoke(7));
        both.Run(Put("d"));

        Assert.Equal(1, both.Dropped);
        both.AssertSameImage();
    }

    private sealed class BothVersions : IDisposable
    {
        private readonly HostMachine _new;
        private readonly ReleasedMachine _old;
        private readonly int _level;
        private readonly string _name;

        public BothVersions(Assembly old, int level, string name)
        {
            (_old, _level, _name) = (new ReleasedMachine(old), level, name);
            _new = new HostMachine(Keys, new UserView(TimeProvider.System));
        }

        public KeyValueMachine Keys { get; } = new();

        public long Index { get; private set; } = 10;

        public long Term { get; set; } = 1;

        public long ClockMs { get; set; }

        public int Dropped { get; private set; }

        public void Run(params Operation[] operations) =>
            Apply(new KeyValueCommand.Execute(Transaction.Of(operations)));

        public void Apply(KeyValueCommand command) => Apply(KeyValueCodec.Encode(command));

        public void Apply(ReadOnlyMemory<byte> command)
        {
            var context = new CommandContext(++Index, Term, ClockMs) { Level = _level };
            var expected = _old.Apply(context, command);
            try
            {
                var result = _new.Apply(context, command);
                Assert.True(expected.Span.SequenceEqual(result.Span), $"{_name}, entry {Index}");
            }
            catch (ResultDroppedException dropped)
            {
                Assert.Equal(Crc32C.Append(17, expected.Span), dropped.AppendTo(17));
                Dropped++;
            }
        }

        public void AssertSameImage() =>
            Assert.True(_old.Image().SequenceEqual(DurableStore.BytesOf(_new.Capture())), _name);

        public void Dispose() => _new.Dispose();
    }
}
