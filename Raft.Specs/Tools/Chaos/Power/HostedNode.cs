using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Persistence;

namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>A .NET host that embeds the library.</summary>
internal abstract class HostedNode : PoweredNode
{
    private readonly IHost _host;
    private readonly Task _started;
    private volatile bool _hasFailed;

    protected HostedNode(NodePlace place, Action<AkkaConfigurationBuilder, IConfigurationSection> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(place.AllSettings
            .Concat([$"dataFolder={place.Data}", "transferTimeout=0s"]).Select(one => one.Split('='))
            .Select(one => KeyValuePair.Create($"raft:{one[0].Replace('.', ':')}", (string?)one[1])));
        builder.Services.AddAkka("power", akka => add(
            akka.AddHocon(
                    $"{NodePlace.QuickRemoting}\nakka.loggers = []\nakka.stdout-loglevel = OFF\n"
                    + "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off",
                    HoconAddMode.Prepend)
                .WithActors((system, _) => system.EventStream.Subscribe(
                    system.ActorOf(Props.Create(() => new Listener(Lines))), typeof(LogEvent))),
            builder.Configuration.GetSection("raft")));
        _host = builder.Build();
        _started = Task.Run(Start);
    }

    public override bool HasStopped => _hasFailed;

    protected ActorSystem System => _host.Services.GetRequiredService<ActorSystem>();

    /// <summary>The names of its groups.</summary>
    protected abstract IEnumerable<string> Groups { get; }

    public override async Task<bool> Write(string key, string? value) =>
        await Try(() => Store(new Change(key, value))) is not null;

    public override Task<Dictionary<string, string>?> Read() =>
        Try(async () => (await Task.WhenAll(ReadParts())).SelectMany(part => part).ToDictionary());

    public override async ValueTask DisposeAsync()
    {
        await _started;
        await _host.StopAsync();
        await System.Terminate();
        _host.Dispose();
        GC.SuppressFinalize(this);
    }

    protected abstract Task<object> Store(Change change);

    protected abstract IEnumerable<Task<RaftMap<string, string>>> ReadParts();

    /// <summary>Spreads keys evenly, and in the same way in each run.</summary>
    protected static int PartOf(string key, int parts) => key.Sum(letter => letter) % parts;

    private async Task Start()
    {
        try
        {
            await _host.StartAsync();
            foreach (var group in Groups)
                _ = RaftGroups.Get(System).Find(group)!.Stopped.ContinueWith(
                    stopped => Fail(stopped.Exception!), default, TaskContinuationOptions.OnlyOnFaulted,
                    TaskScheduler.Default);
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    private void Fail(Exception failure)
    {
        Lines.Enqueue(failure.Message);
        _hasFailed = true;
    }

    private async Task<T?> Try<T>(Func<Task<T>> request)
        where T : class
    {
        await _started;
        try
        {
            return HasStopped ? null : await request();
        }
        catch (Exception e) when (e is RaftRequestException or AskTimeoutException or IOException)
        {
            return null;
        }
    }

    private sealed class Listener(ConcurrentQueue<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Enqueue($"{message}");
    }
}

[RaftType("change")]
internal sealed record Change(string Key, string? Value) : IRaftCommand<int>
{
    public RaftMap<string, string> On(RaftMap<string, string> map) =>
        Value is null ? map.Remove(Key) : map.SetItem(Key, Value);
}

[RaftType("all")]
internal sealed record ReadAll : IRaftQuery<RaftMap<string, string>>;

/// <summary>Groups of a <see cref="RaftMachine{TState}"/>, which share their files.</summary>
internal sealed class MachineNode<TMachine>(NodePlace place, int groups) : HostedNode(
    place, (akka, section) => NamesOf(groups).ForEach(name => akka.WithRaftGroup<TMachine>(name, section)))
    where TMachine : RaftMachine
{
    protected override IEnumerable<string> Groups => NamesOf(groups);

    protected override async Task<object> Store(Change change) =>
        await ClientOf(NamesOf(groups)[PartOf(change.Key, groups)]).Send(change);

    protected override IEnumerable<Task<RaftMap<string, string>>> ReadParts() =>
        Groups.Select(group => ClientOf(group).Read(new ReadAll()));

    private static List<string> NamesOf(int count) => [.. Enumerable.Range(1, count).Select(n => $"map{n}")];

    private IRaftClient<TMachine> ClientOf(string group) =>
        RaftGroups.Get(System).Find(group)!.Client.For<TMachine>(Patience);
}

internal sealed class MapMachine : RaftMachine<RaftMap<string, string>>
{
    public MapMachine()
        : base([])
    {
        Command((Change change) => (State = change.On(State)).Count);
        Query((ReadAll _) => State);
    }
}

/// <summary>It reads through an index, so that a lost entry shows as a lost write.</summary>
internal sealed class TextTable : RaftTableMachine
{
    public TextTable()
    {
        var texts = Table<string, Text>("texts");
        Command((Change change) =>
        {
            if (change.Value is null)
                texts.Remove(change.Key);
            else
                texts.Set(change.Key, new(change.Value, change.Value.Length));
            return (int)texts.Count;
        });
        Query((ReadAll _) => new RaftMap<string, string>(
            texts.Seek(text => text.Length).Select(item => KeyValuePair.Create(item.Key, item.Value.Value))));
    }

    internal sealed record Text(string Value, [RaftIndex] int Length);
}

/// <summary>Persistent actors on the replicated journal. Each request starts one, so it reads the journal.</summary>
internal sealed class JournalNode(NodePlace place)
    : HostedNode(place, (akka, section) => akka.WithRaftPersistence(section))
{
    protected override IEnumerable<string> Groups => ["journal"];

    protected override Task<object> Store(Change change) => Ask<object>(PoweredCluster.WriterOf(change.Key), change);

    protected override IEnumerable<Task<RaftMap<string, string>>> ReadParts() =>
        PoweredCluster.Writers.Select(id => Ask<RaftMap<string, string>>(id, new ReadAll()));

    private async Task<T> Ask<T>(string id, object request)
    {
        var done = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var actor = System.ActorOf(Props.Create(() => new MapActor(id, done)));
        actor.Tell(request);
        return (T)await done.Task;
    }

    private sealed class MapActor(string id, TaskCompletionSource<object> done) : UntypedPersistentActor
    {
        private RaftMap<string, string> _map = [];
        private long _events;

        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
            if (message is not string text)
                return;
            var words = text.Split('=');
            _map = new Change(words[0], words.ElementAtOrDefault(1)).On(_map);
            if (++_events != LastSequenceNr)
                _map = _map.SetItem($"the event {_events} of {id}", "is missing");
        }

        protected override void OnCommand(object message)
        {
            if (message is Change change)
                Persist(change.Value is null ? change.Key : $"{change.Key}={change.Value}", Finish);
            else
                Finish(_map);
        }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            Context.Stop(Self);

        protected override void PostStop() => done.TrySetException(new IOException($"{id} has stopped"));

        private void Finish(object result)
        {
            done.SetResult(result);
            Context.Stop(Self);
        }
    }
}
