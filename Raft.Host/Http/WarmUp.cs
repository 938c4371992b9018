using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Host.Users;

namespace Raft.Host.Http;

/// <summary>
/// Serves a write and reads before a node listens, so that its first clients do not wait for the compiler of .NET:
/// generic code has no machine code. These requests have a store of their own, and reach no log and no socket.
/// </summary>
internal static class WarmUp
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>Reads a missing key, writes it, and reads it. Returns the status codes.</summary>
    public static async Task<int[]> Run(ActorSystem system, INodeOperations operations)
    {
        using var machine = new KeyValueMachine();
        var scratch = system.ActorOf(Props.Create(() => new ScratchStore(machine)));
        var client = RaftClient.Through(system, [scratch]);
        using var watches = new WatchHub(default, maxWatchers: 0);
        using var service = new StoreService(
            new KeyValueStore(client), operations,
            new Identities(AccessTokens.None, new UserView(TimeProvider.System)), watches)
        {
            MaxCommandBytes = KeyValueLimits.MaxValueBytes,
            Responses = MemoryBudget.ForResponses(),
        };
        var bodies = new BodyReader(KeyValueLimits.MaxValueBytes);
        var (authorization, api) = (
            new Authorization(service, bodies),
            new KeyValueApi(service, operations, new RequestReader(MaxWait, MaxWait, bodies)));
        RequestDelegate serve = context => authorization.Serve(
            context, _ => api.Serve(context, _ => Problems.NotFound(context, "This is no request for a key.")));
        int[] answers =
        [
            await Serve(serve, HttpMethods.Get), await Serve(serve, HttpMethods.Put),
            await Serve(serve, HttpMethods.Get),
        ];
        system.Stop(client.Gateway);
        system.Stop(scratch);
        return answers;
    }

    private static async Task<int> Serve(RequestDelegate serve, string method)
    {
        var context = new DefaultHttpContext { Request = { Method = method, Body = new MemoryStream([1]) } };
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/v1/kv/key";
        await RequestReader.Take(context, _ => KeyValueApi.TakeKey(context, serve));
        return context.Response.StatusCode;
    }

    /// <summary>Answers in the place of a node.</summary>
    private sealed class ScratchStore(KeyValueMachine machine) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var call = (ClientCall)message;
            Sender.Tell(new ClientReturn(call.Call, call.Request switch
            {
                ClientCommand write => new CommandAnswer.Committed(1, 1, machine.Apply(new(1, 1), write.Command)),
                ClientRead read => new ReadAnswer.Value(machine.Query(read.Query), 1),
                _ => new CommandAnswer.Committed(1, 1, default),        // opens the session
            }));
        }
    }
}
