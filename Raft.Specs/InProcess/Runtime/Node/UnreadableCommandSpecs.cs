using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>
/// During a rolling upgrade a client of the new version sends a command that one node cannot read. That node must not
/// go on with another state than the others.
/// </summary>
public sealed class UnreadableCommandSpecs : IDisposable
{
    private readonly ActorSystem _new = ActorSystem.Create("new", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.actor.serializers.deposits =
            "Raft.Specs.InProcess.Runtime.Node.UnreadableCommandSpecs+Deposits, Raft.Specs"
        akka.actor.serialization-bindings {
          "Raft.Specs.InProcess.Runtime.Node.UnreadableCommandSpecs+Deposit, Raft.Specs" = deposits
        }
        """));

    private readonly ActorSystem _old =
        ActorSystem.Create("old", ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }"));

    public void Dispose()
    {
        _new.Dispose();
        _old.Dispose();
    }

    [Fact]
    public void A_node_that_cannot_read_a_committed_command_stops()
    {
        var (upgraded, behind) = (new Account(_new), new Account(_old));
        var command = Written(new Deposit(5));

        ((IStateMachine)upgraded).Apply(new CommandContext(1, 1, 0), command);
        var stops = Record.Exception(() => ((IStateMachine)behind).Apply(new CommandContext(1, 1, 0), command));

        Assert.IsType<InvalidDataException>(stops);
        Assert.Equal((5, 0), (upgraded.Balance, behind.Balance));
    }

    [Fact]
    public void A_leader_refuses_a_command_that_it_cannot_read()
    {
        var command = Written(new Deposit(5));

        Assert.Equal(0, ((IStateMachine)new Account(_new)).LevelOf(command));
        Assert.Equal(int.MaxValue, ((IStateMachine)new Account(_old)).LevelOf(command));
        Assert.Equal(0, ((IStateMachine)new Account(_old)).LevelOf("damaged"u8.ToArray()));
    }

    private ReadOnlyMemory<byte> Written(Deposit command) =>
        TypedBytes.For(typeof(Deposit), _new, null).TryWrite(command, typeof(Deposit), asJson: false, out _)!.Value;

    public sealed record Deposit(int Amount);

    public sealed class Deposits(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => BitConverter.GetBytes(((Deposit)obj).Amount);

        public override object FromBinary(byte[] bytes, Type type) => new Deposit(BitConverter.ToInt32(bytes));
    }

    private sealed class Account(ActorSystem system) : TypedMachine<Deposit, string, string, string>(system)
    {
        public int Balance { get; private set; }

        protected override string Apply(CommandContext context, Deposit command) => $"{Balance += command.Amount}";

        protected override string Query(string query) => $"{Balance}";

        protected override Account? CreateEmpty() => null;

        protected override string Capture() => $"{Balance}";

        protected override void Restore(string state) => Balance = int.Parse(state);
    }
}
