using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary><c>ToHttpResult</c> gives the status codes that retries.md teaches.</summary>
public sealed class HttpResultSpecs
{
    private static readonly CommandAnswer Committed = new CommandAnswer.Committed(1, 1, default);
    private static readonly ReadAnswer Answered = new ReadAnswer.Value(default, 1);

    [Fact]
    public async Task Every_outcome_of_a_command_has_its_status_and_its_reason()
    {
        (CommandAnswer Outcome, int Status)[] errors =
        [
            (new CommandAnswer.Failed(1, 1, "42"), 409), (new CommandAnswer.Refused("42"), 400),
            (new CommandAnswer.Unknown("42"), 504), (new CommandAnswer.NoSession("42"), 504),
            (new CommandAnswer.Forgotten("42"), 504), (new CommandAnswer.NotCommitted("42"), 503),
            (new CommandAnswer.Busy("42"), 503), (new CommandAnswer.StateFull("42"), 503),
            (new CommandAnswer.NeedsUpgrade("42", []), 503), (new CommandAnswer.MembersChanged(42), 503),
        ];
        Assert.Equal(
            [Committed.GetType()],
            typeof(CommandAnswer).GetNestedTypes().Except(errors.Select(error => error.Outcome.GetType())));

        foreach (var (outcome, status) in errors)
        {
            var problem = Assert.IsType<ProblemHttpResult>(await Sent(outcome, 0).ToHttpResult(_ => Results.Empty));
            Assert.Equal((outcome, status), (outcome, problem.StatusCode));
            Assert.Contains("42", problem.ProblemDetails.Detail, StringComparison.Ordinal);
            Assert.Contains($"{status} ProblemDetails", Described(() => Sent(outcome, 0).ToTypedResult()));
        }
    }

    [Fact]
    public async Task A_reply_is_the_body_even_if_it_is_zero()
    {
        Assert.Equal(0, Assert.IsType<Ok<int>>(await Sent(Committed, 0).ToHttpResult()).Value);
        Assert.Equal(0, Assert.IsType<Ok<int>>(await Read(Answered, 0).ToHttpResult()).Value);
    }

    [Fact]
    public async Task Without_a_reply_a_command_has_no_content_and_a_query_finds_nothing()
    {
        Assert.IsType<NoContent>(await Sent(Committed, new RaftDone()).ToHttpResult());
        Assert.IsType<NoContent>(await Sent<string?>(Committed, null).ToHttpResult());
        Assert.IsType<NotFound>(await Read<int?>(Answered, null).ToHttpResult());
    }

    [Fact]
    public async Task The_caller_can_choose_the_response_to_a_reply()
    {
        var created = await Sent(Committed, 7).ToHttpResult(id => Results.Created($"/orders/{id}", id));

        Assert.Equal("/orders/7", Assert.IsType<Created<int>>(created).Location);
        Assert.IsType<NoContent>(await Read<int?>(Answered, null).ToHttpResult(_ => Results.NoContent()));
    }

    [Theory]
    [InlineData("there is no leader", 503)]
    [InlineData(InvalidPageTokenException.Reason, 400)]
    public async Task A_query_without_an_answer_can_be_repeated_unless_its_token_is_wrong(string reason, int status)
    {
        var result = await Read(new ReadAnswer.Unavailable(reason), 0).ToHttpResult(_ => Results.Empty);

        Assert.Equal(status, Assert.IsType<ProblemHttpResult>(result).StatusCode);
    }

    [Fact]
    public async Task A_typed_result_describes_the_statuses_that_its_body_allows()
    {
        Assert.Equal(["200 Int32"], Plain(() => Sent(Committed, 7).ToTypedResult()));
        Assert.Equal(["200 String", "204 Void"], Plain(() => Sent(Committed, 7).ToTypedResult(id => $"{id}")));
        Assert.Equal(["204 Void"], Plain(() => Sent(Committed, new RaftDone()).ToTypedResult()));
        Assert.Equal(
            ["200 Int32", "400 ProblemDetails", "404 Void", "503 ProblemDetails"],
            Described(() => Read<int?>(Answered, 7).ToTypedResult()));
        Assert.IsType<NoContent>((await Sent(Committed, new RaftDone()).ToTypedResult()).Result);
        Assert.IsType<NotFound>((await Read(Answered, 7).ToTypedResult(_ => (string?)null)).Result);

        static IEnumerable<string> Plain(Delegate route) => Described(route).Where(response => response[0] == '2');
    }

    private static IEnumerable<string> Described(Delegate route) =>
        RequestDelegateFactory.InferMetadata(route.Method).EndpointMetadata.OfType<ProducesResponseTypeAttribute>()
            .Select(response => $"{response.StatusCode} {response.Type.Name}");

    private static Task<TypedAnswer<T>> Sent<T>(CommandAnswer outcome, T reply) =>
        Task.FromResult(new TypedAnswer<T>(outcome, reply));

    private static Task<TypedReadAnswer<T>> Read<T>(ReadAnswer outcome, T reply) =>
        Task.FromResult(new TypedReadAnswer<T>(outcome, reply));
}
