"""Lists the machines, adds a user and follows an operation through the gRPC API (docs/api.md).

usage: sudo python3 api_client.py USER [MACHINE]

With MACHINE, removes that lost machine and follows the removal. Otherwise, follows the latest operation.
"""
import os
import sys

import grpc
from clusteros.v1 import member_pb2, member_pb2_grpc, operation_pb2, operation_pb2_grpc, user_pb2, user_pb2_grpc

endpoint = os.environ.get("CLUSTERCTL_ENDPOINT", "unix:/run/clusteros/agent.sock")
# By default, gRPC would send the socket's path as the host name, which the agent rejects.
channel = grpc.insecure_channel(endpoint, options=[("grpc.default_authority", "localhost")])
members = member_pb2_grpc.MemberServiceStub(channel)
users = user_pb2_grpc.UserServiceStub(channel)
operations = operation_pb2_grpc.OperationServiceStub(channel)

for member in members.ListMembers(member_pb2.ListMembersRequest(), timeout=10).members:
    print(member.name, member_pb2.MemberState.Name(member.state))

added = users.AddUser(user_pb2.AddUserRequest(user=user_pb2.User(name=sys.argv[1])), timeout=60)
print(*added.changes, sep="\n")

if len(sys.argv) > 2:
    wanted = members.RemoveMember(member_pb2.RemoveMemberRequest(member=sys.argv[2]), timeout=60).operation
else:
    known = operations.ListOperations(operation_pb2.ListOperationsRequest(), timeout=10).operations
    wanted = known[-1].id if known else sys.exit("there is no operation to follow")

for update in operations.WatchOperations(operation_pb2.WatchOperationsRequest()):
    operation = next(each for each in update.operations if each.id == wanted)
    done = [step.name for step in operation.steps if step.state == operation_pb2.STEP_STATE_DONE]
    print(operation_pb2.OperationKind.Name(operation.kind), operation_pb2.Outcome.Name(operation.outcome), *done)
    if operation.outcome != operation_pb2.OUTCOME_RUNNING:
        sys.exit(operation.reason or None)
